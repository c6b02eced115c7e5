import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type EnvironmentPlan } from '@whoosh/repository-rules';
import { type CheckoutSource, createChecks, createEnvironment, prove, readChange } from '@whoosh/verifier';
import { GitRunner } from '@whoosh/verifier/git';
import { type Mirror } from '../src/git/mirror.ts';
import { WorkRepository } from '../src/git/work-repository.ts';
import { git, TestRepository } from './environment/test-repository.ts';

export interface Example {
  readonly checks: readonly string[];
  readonly base: Readonly<Record<string, string>>;
  /** Null deletes a file. */
  readonly change: Readonly<Record<string, string | null>>;
  readonly plan?: Partial<EnvironmentPlan>;
  readonly timeoutMs?: number;
}

const NOTHING_BESIDE = { countBackground: () => Promise.resolve(0), stopBackground: () => Promise.resolve() };

export const checksOf = (lines: readonly string[]) =>
  lines.map((run) => ({ name: run, run, isGuessed: false, reports: [] }));

/** What runs the checks of this repository on its present commits. */
export async function openRunner(origin: TestRepository, timeoutMs?: number) {
  const config = join(origin.folder, 'gitconfig');
  writeFileSync(config, '[user]\nname = test\nemail = test@example.com\n');
  const runner = new GitRunner({ ...origin.options(), config });
  const repository = await WorkRepository.open(
    join(origin.folder, 'work.git'),
    { url: origin.folder, isPartial: false },
    { objects: origin.objects, refs: new Map() } as unknown as Mirror,
    runner,
  );
  const source: CheckoutSource = {
    async checkOut(folder, commit) {
      mkdirSync(folder, { recursive: true });
      git(folder, 'init', '-q');
      writeFileSync(join(folder, '.git/objects/info/alternates'), join(repository.folder, 'objects'));
      git(folder, 'checkout', '-q', commit);
      return [];
    },
    restore: () => Promise.resolve([]),
  };
  const options = origin.options({ source, ...(timeoutMs && { timeoutMs }) });
  const environment = createEnvironment(options);
  const checks = createChecks({ ...options, environment, repository, folder: join(origin.folder, 'checks') });
  const all = origin.plan.checks;
  return {
    repository,
    checks,
    all,
    background: NOTHING_BESIDE,
    [Symbol.asyncDispose]: () => environment[Symbol.asyncDispose](),
  };
}

/** Runs the checks of a change and its proof, with real git and real commands. `runs` has the titles of all checks that ran. */
export async function proveChange({ checks: lines, base, change: files, plan, timeoutMs }: Example) {
  const all = checksOf(lines);
  await using origin = new TestRepository({ checks: all, ...plan }, base);
  const commits = { base: origin.main, head: origin.commit(files) };
  await using runner = await openRunner(origin, timeoutMs);
  const { repository, checks } = runner;
  const { head, results } = await checks.run(commits, NOTHING_BESIDE);
  const change = await readChange(repository, commits, { lines, head, areNew: false });
  const findings = await prove({
    repository,
    commits,
    change,
    checks,
    all,
    head,
    areNew: false,
    background: NOTHING_BESIDE,
  });
  const runs = origin.transcript.filter(({ status }) => status === 'running').map(({ title }) => title);
  return { ...findings, results, note: findings.notes.join(' '), runs };
}
