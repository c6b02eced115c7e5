import { readRulesFile } from '@whoosh/repository-rules';
import { neededFiles } from '../needed-files.ts';
import { planRepository } from '../plan-repository.ts';
import { type EnvironmentPlan, type PlanOptions } from '../plan/plan.ts';

export type Files = Readonly<Record<string, string | object>>;

/** Plans as the host does, with only the texts that the readers have asked for. Objects become JSON. */
export function planWith(files: Files, options: Partial<PlanOptions> = {}, rules?: string): EnvironmentPlan {
  const file = readRulesFile(rules);
  if (typeof file === 'string') throw new Error(file);
  const read = { paths: Object.keys(files), texts: new Map<string, string>() };
  for (const path of neededFiles(read))
    read.texts.set(path, typeof files[path] === 'string' ? files[path] : JSON.stringify(files[path]));
  return planRepository(file, read, { today: '2027-01-01', isIsolated: true, ...options });
}

/** Plans without isolation, and so without the steps of a CI. */
export function planOf(files: Files, rules?: string, today: string = ''): EnvironmentPlan {
  return planWith(files, { today, isIsolated: false }, rules);
}

export const NPM_PROJECT = {
  'package.json': { scripts: { test: 'vitest run', prepare: 'husky' }, devDependencies: { vitest: '3' } },
  'package-lock.json': {},
};
