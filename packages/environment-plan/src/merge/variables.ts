/** Decides which variables of the jobs all commands get, also those of an agent. Each line sets the others for itself. */
import { VariableName } from '@whoosh/repository-rules';
import { type StepSource } from '../plan/plan.ts';
import { type ChosenJob } from './jobs/sort-lines.ts';
import { type Texts } from '../facts/ci/read/expressions.ts';
import { CI_FOLDER } from '../facts/ci/translate/lines.ts';

const COMMON_MAX = 150;
const FOLDERS: Texts = { GITHUB_WORKSPACE: '{checkout}', RUNNER_TEMP: '{home}/tmp' };
/** A script that writes to such a file must not fail. */
const FILES: Texts = Object.fromEntries(
  ['ENV', 'PATH', 'OUTPUT', 'STEP_SUMMARY'].map((name) => [`GITHUB_${name}`, '/dev/null']),
);

/** The first tests of a folder decide. A variable that only later tests have there can switch the first ones to another mode. */
export function commonVariables(jobs: readonly ChosenJob[]): { values: Texts; sources: StepSource[] } {
  const tests = jobs.flatMap(({ checks, env }) =>
    checks.flatMap(({ line }) => (line.role === 'tests' ? [{ ...line, env: { ...line.env, ...env } }] : [])),
  );
  const found = new Map<string, { value: string; file: string }>();
  for (const [first] of Map.groupBy(tests, ({ folder }) => folder).values())
    for (const [name, value] of Object.entries(first?.env ?? {}))
      if (found.size < COMMON_MAX && VariableName.safeParse(name).success)
        found.getOrInsert(name, { value, file: first?.file ?? '' });
  return {
    values: Object.assign(
      Object.fromEntries(jobs.flatMap(({ env }) => Object.entries(env))),
      Object.fromEntries([...found].map(([name, { value }]) => [name, value])),
    ),
    sources: [...found].map(([text, { file }]) => ({ stage: 'env', text, file })),
  };
}

/** Returns the `env` of the plan, with those variables of CI that the commands use. */
export function planVariables(common: Texts, commands: string): Texts {
  return Object.fromEntries([
    ...Object.entries({ ...FOLDERS, ...FILES }).filter(([name]) => commands.includes(name)),
    ...Object.entries(common).map(([name, value]): [string, string] => [
      name,
      value.replaceAll(CI_FOLDER, (_, folder: string) => FOLDERS[folder] ?? ''),
    ]),
  ]);
}
