/** Commits a case, and lets act and the real `whoosh prove` judge its good and its broken commit. */
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { commit, git, run, runAct } from './act.ts';
import { type Case, GOOD_CHANGE, PROJECT } from './case.ts';

const WHOOSH = join(import.meta.dirname, '../../packages/launcher/src/main.ts');
const WORKFLOW = '.gitea/workflows/ci.yml';
const RESULTS = ['passed', 'failed', 'misused', 'unknown'];

export interface Comparison {
  readonly isRight: boolean;
  readonly summary: string;
  readonly output: string;
}

export function compare({
  jobs,
  jobsForAct = jobs,
  files,
  breaks,
  isTolerated = false,
  mayOnlyName,
}: Case): Comparison[] {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-act-'));
  const home = folder.path;
  mkdirSync(join(home, 'shop'));
  git(home, 'init', '--initial-branch', 'main');
  commit(home, { ...PROJECT, ...files, [WORKFLOW]: workflowText(jobs) });
  writeFileSync(join(home, 'ci.yml'), workflowText(jobsForAct));
  return Object.entries({ good: GOOD_CHANGE, broken: breaks }).map(([name, change]): Comparison => {
    git(home, 'switch', '--create', name, 'main');
    commit(home, change);
    const act = runAct(home);
    // A refactoring needs no proof, so only the checks decide.
    const whoosh = run(home, [
      process.execPath,
      WHOOSH,
      'prove',
      '--sandbox',
      '--markdown',
      '--kind=refactoring',
      '--no-untested',
    ]);
    const table = whoosh.stdout.match(/^\|.*/gm)?.join('\n') ?? '';
    const expected = name === 'good' || isTolerated ? 0 : 1;
    const isNamed = whoosh.status === 0 && mayOnlyName !== undefined && table.includes(mayOnlyName);
    return {
      // A crash has the exit code 1 too, but no table.
      isRight: act.status === expected && table !== '' && (whoosh.status === expected || isNamed),
      summary: `${name}: act ${act.status === 0 ? 'passed' : 'failed'}, WHOOSH ${RESULTS[whoosh.status ?? -1] ?? 'stopped'}`,
      output: act.status === expected ? whoosh.stderr + whoosh.stdout : act.stderr + act.stdout,
    };
  });
}

function workflowText(jobs: Case['jobs']): string {
  return stringify({ on: 'pull_request', jobs }, { aliasDuplicateObjects: false });
}
