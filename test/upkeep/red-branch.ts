import { until } from '@whoosh/testkit';
import { expect } from 'vitest';
import { type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { ABS_FILES, Scene, WAIT } from './scene.ts';

const RULES = `checks: [node --test]\npaths: {allowed: [.whoosh.yaml]}\nupkeep: {red_branch: fix}\n`;
const notes = (from: number, to: number) =>
  `for n in $(seq ${from} ${to}); do echo $n > notes; git add notes; git commit -qm "Note $n"; done`;

export async function playRedBranch(whoosh: RunningWhoosh, kill: () => void): Promise<void> {
  const scene = await Scene.open(whoosh, 'abs', { ...ABS_FILES, '.whoosh.yaml': RULES });
  const { repository } = scene;
  await repository.sh(`${notes(1, 6)}; git checkout -qb tidy; echo 'export const abs = Number;' > abs.mjs`);
  const bad = await repository.sh(
    `git commit -qam 'Tidy up'; git push -q origin main tidy; git rev-parse HEAD`,
  );
  const { number } = await repository.api<{ number: number }>('POST', '/pulls', {
    base: 'main',
    head: 'tidy',
    title: 'Tidy',
  });
  await scene.merge(number);
  const head = await repository.sh(
    `git checkout -q main; git pull -q origin main; ${notes(7, 18)}; git push -q origin main; git rev-parse HEAD`,
  );
  const status = { context: 'ci', state: 'failure', target_url: 'https://ci.example.com/7' };
  await repository.api('POST', `/statuses/${head}`, status);

  await scene.untilRow(`environment_runs where status = 'running'`, 50);
  kill();
  const issue = (await scene.untilRun((run) => run.issue)).issue!;
  const { body } = await repository.api<{ body: string }>('GET', `/issues/${issue}`);
  for (const text of [
    '`drops the sign`',
    `${bad}, from pull request #${number}`,
    status.target_url,
    '-1 == 1',
  ])
    expect(body).toContain(text);

  const pull = await repository.pullOf(issue);
  expect(pull.draft).toBe(false);
  expect(pull.body).toContain('**Fails before and passes now:** `drops the sign`');
  expect(pull.body).toContain('only a person may change `upkeep`');
  expect(await repository.api('GET', `/pulls/${pull.number}/files`)).toMatchObject([{ filename: 'abs.mjs' }]);
  expect(await repository.api('GET', '/issues?state=all')).toHaveLength(3);

  await scene.merge(pull.number);
  await scene.untilRun(({ result }) => result === 'merged');
  const merged = async (work: string) =>
    (await whoosh.rest.get<{ total: { merged: number } }>(`/api/v1/insights?work=${work}`)).total.merged;
  await until(async () => (await merged('upkeep')) > 0 && (await merged('requested')) === 0, WAIT);
}
