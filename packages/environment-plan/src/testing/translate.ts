import { readRulesFile } from '@whoosh/repository-rules';
import { planFromWorkflows, type Translation } from '../merge/plan-from-workflows.ts';
import { neededFiles } from '../needed-files.ts';
import { type Files } from './plan-of.ts';

export const CI_FILE = '.github/workflows/ci.yml';

/** Translates as the host does, with only the texts that the translation has asked for. Objects become JSON. */
export function translate(files: Files, rules?: string): Translation {
  const file = readRulesFile(rules);
  if (typeof file === 'string') throw new Error(file);
  const read = { paths: Object.keys(files), texts: new Map<string, string>() };
  for (const path of neededFiles(read))
    read.texts.set(path, typeof files[path] === 'string' ? files[path] : JSON.stringify(files[path]));
  return planFromWorkflows(file, read, '2027-01-01');
}

/** A text among the steps is a script. */
export function job(steps: readonly (string | object)[], more: object = {}): object {
  return {
    'runs-on': 'ubuntu-latest',
    steps: steps.map((step) => (typeof step === 'string' ? { run: step } : step)),
    ...more,
  };
}

export function workflow(jobs: object, more: object = {}): Files {
  return { [CI_FILE]: { on: ['push', 'pull_request'], jobs, ...more } };
}
