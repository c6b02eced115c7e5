import { signInOnPage, until } from '@whoosh/testkit';
import { expect } from 'vitest';
import { type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { ABS_FILES, Scene, WAIT } from './scene.ts';

interface Text {
  readonly id: number;
  readonly body: string;
}

const rules = (mode: string) => ({
  '.whoosh.yaml': `checks: [node --test]\nuntested_changes: show\nupkeep: {first_review: ${mode}, quiet_minutes: 0}\n`,
});
const EMPTY_FIX = `git checkout -qb zero
printf 'export const a = 1;\nexport const b = 2;\n' >> abs.mjs
printf "test('keeps zero', () => {\n  assert.equal(abs(0), 0);\n});\n" >> abs.test.mjs
git commit -qam 'Fix zero'; git push -q origin zero`;

export async function playFirstReview(whoosh: RunningWhoosh): Promise<void> {
  const scene = await Scene.open(whoosh, 'reviews', { ...ABS_FILES, ...rules('proof') });
  const { repository } = scene;
  const list = (path: string) => repository.api<Text[]>('GET', path);
  const untilNth = (path: string, index: number) => until(async () => (await list(path))[index], WAIT);
  const push = (file: string) =>
    repository.sh(
      `git checkout -q zero; echo 1 > ${file}; git add -A; git commit -qm More; git push -q origin zero`,
    );

  await repository.sh(`${EMPTY_FIX}; git checkout -q main`);
  await repository.api('POST', '/pulls', { base: 'main', head: 'zero', title: 'Fix the sign of zero' });
  const table = await untilNth('/issues/1/comments', 0);
  expect(table.body).toContain('**No proof:** the tests also pass without the change');
  await scene.untilRun(({ result }) => result === 'reported');
  await until(
    async () => (await untilNth('/issues/1/comments', 0)).body.includes('untested. The tests still pass'),
    WAIT,
  );
  expect(await scene.count('tasks where true')).toBe(0);

  await repository.push(rules('review'));
  await scene.untilRow(`upkeep_repositories where rules ->> 'first_review' = 'review'`);
  await push('notes.txt');
  const first = await untilNth('/pulls/1/reviews', 0);
  expect(first.body).toMatch(
    /Changes needed[^]*\| Proof \| \*\*No proof:[^]*I have read abs.mjs abs.test.mjs notes.txt\./,
  );
  const resolved = (await list(`/pulls/1/reviews/${first.id}/comments`)).find(({ body }) =>
    body.includes('first'),
  );
  const { gitea, gitea_password: password = '' } = whoosh.run.file();
  const visit = await signInOnPage(gitea, '/user/login', { login: 'dev', password });
  await visit(`/${repository.fullName}/pulls/1`);
  await visit(`/${repository.fullName}/issues/resolve_conversation`, {
    origin: 'timeline',
    action: 'Resolve',
    comment_id: String(resolved!.id),
  });

  await push('later.mjs');
  const second = await untilNth('/pulls/1/reviews', 1);
  for (const text of [
    'I have read later.mjs.',
    'Still open from an earlier review: `abs.mjs:3`.',
    'resolved them: 1.',
  ])
    expect(second.body).toContain(text);
  expect(await list(`/pulls/1/reviews/${second.id}/comments`)).toMatchObject([{ path: 'later.mjs' }]);
  await scene.untilRun(({ result }) => result === 'reported');
  expect([await list('/issues/1/comments'), (await list('/pulls/1/reviews')).length]).toMatchObject([
    [{ id: table.id, body: expect.stringContaining('| Proof |') }],
    2,
  ]);
}
