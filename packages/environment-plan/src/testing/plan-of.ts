import { readRulesFile } from '@whoosh/repository-rules';
import { planEnvironment } from '../merge/plan-environment.ts';
import { type EnvironmentPlan } from '../plan/plan.ts';
import { filesToRead } from '../facts/manifests/find-projects.ts';

export type Files = Readonly<Record<string, string | object>>;

/** Plans as the host does: recognition gets only the texts that it has asked for. Objects become JSON. */
export function planOf(files: Files, rules?: string, today?: string): EnvironmentPlan {
  const file = readRulesFile(rules);
  if (typeof file === 'string') throw new Error(file);
  const paths = Object.keys(files);
  const texts = filesToRead(paths).map((path) => {
    const content = files[path];
    return [path, typeof content === 'string' ? content : JSON.stringify(content)] as const;
  });
  return planEnvironment(file, { paths, texts: new Map(texts) }, today);
}

export const NPM_PROJECT = {
  'package.json': { scripts: { test: 'vitest run', prepare: 'husky' }, devDependencies: { vitest: '3' } },
  'package-lock.json': {},
};
