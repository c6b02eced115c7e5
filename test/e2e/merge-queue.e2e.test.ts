/** The merge queue in a whole WHOOSH: real checks, real runs without a model, and a script as the agent. */
import { type mergeQueue, type repositories } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { runCommand } from '../main-workflow/run-command.ts';
import { shareWhoosh } from '../main-workflow/shared-whoosh.ts';
import { FOR_TASKS, UserRepository } from '../main-workflow/user-repository.ts';

const WAIT = { timeoutMs: 200_000, everyMs: 500 };
const FILES = {
  '.whoosh.yaml': 'merge: approved\nchecks: [sh check.sh]\n',
  'check.sh': '. ./library.sh\nfor use in use-*.sh; do (set -e; . "./$use") || exit 1; done\n',
  'library.sh': 'greet() { echo hello; }\n',
  'use-first.sh': 'greet\n',
};
/** The first renames a function that the second begins to use. In its repair, the second finds the new name. */
const ORDERS = [
  'sed -i s/greet/welcome/ library.sh use-first.sh',
  `sed 's/(.*//' library.sh > use-second.sh`,
  'echo three > three.md',
];

interface Pull {
  readonly number: number;
  readonly draft: boolean;
  readonly head: { readonly sha: string };
}

test('three approved pull requests, two of which fail together, are all merged after one repair, and the base is never red', async () => {
  await using whoosh = await shareWhoosh(FOR_TASKS);
  const repository = await (await UserRepository.create(whoosh, 'queue', FILES)).watch();
  const issues: number[] = [];
  for (const script of ORDERS) issues.push(await repository.order(script));
  const pulls = await Promise.all(issues.map((issue) => repository.pullOf(issue)));
  expect(pulls.map(({ draft }) => draft)).toEqual([false, false, false]);
  const numbers = pulls.map(({ number }) => number);
  const approve = (number: number) =>
    repository.api('POST', `/pulls/${number}/reviews`, { event: 'APPROVED' });
  const { items: all } = await whoosh.rest.get<{ items: repositories.RepositoryView[] }>(
    '/api/v1/repositories',
  );
  const path = `/api/v1/repositories/${all.find(({ full_name: name }) => name === repository.fullName)?.id}/merge-queue`;
  const untilEnded = (states: string) =>
    until(async () => {
      const { items } = await whoosh.rest.get<{ items: mergeQueue.QueueEntry[] }>(path);
      const entries = numbers.map((number) => items.find(({ pull_request: pull }) => pull === number));
      if (entries.map((entry) => entry?.state).join(' ') !== states) throw new Error(JSON.stringify(items));
      return entries;
    }, WAIT);

  for (const number of numbers) await approve(number);
  const [, broken] = await untilEnded('merged removed merged');
  expect(broken?.reason).toContain('`sh check.sh` failed together with the base');
  const { pull_request: number, commit: failed } = broken!;
  const { out } = await runCommand(whoosh, ['repos', 'queue', repository.fullName]);
  expect(out).toMatch(new RegExp(`main +- +#${number} +removed +dev +.sh check`));
  await until(async () => {
    const { draft, head } = await repository.api<Pull>('GET', `/pulls/${number}`);
    return !draft && head.sha !== failed;
  }, WAIT);
  await untilEnded('merged removed merged');
  await approve(number);
  await untilEnded('merged merged merged');

  // No other test of this WHOOSH has a merge queue.
  const metrics = await (await fetch(`${whoosh.run.file().admin['monitor']}/metrics`)).text();
  expect(metrics).toMatch(/^whoosh_monitor_merge_queue_steps_total\{.*state="merged".*\} 3$/m);
  expect(metrics).toMatch(/^whoosh_monitor_deliveries_total\{.*event="pull_request_approved"/m);

  await repository.sh('git fetch -q origin');
  const history = await repository.sh('git log --first-parent --reverse --format="%H %s" origin/main');
  const commits = history.split('\n');
  const merged = commits.slice(1).map((line) => Number(/\(#(\d+)\)/.exec(line)?.[1]));
  expect(merged).toEqual([0, 2, 1].map((index) => numbers[index]));
  const check = (commit: string) => repository.sh(`git checkout -q ${commit.slice(0, 40)}; sh check.sh`);
  for (const commit of commits) expect(await check(commit)).toContain('hello');
  await expect(check(failed)).rejects.toThrow('greet');
});
