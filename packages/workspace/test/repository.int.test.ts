import { expect, test } from 'vitest';
import { TestRepository } from './test-repository.ts';

test('trees that are written at the same time have only their own files', async () => {
  await using origin = await TestRepository.create({}, { base: '' });
  const { repository } = origin.options();
  const changes = await repository.changes(origin.main, origin.commit({ a: '', c: '', d: '', e: '' }));
  const trees = await Promise.all(changes.map((change) => repository.apply(origin.main, [change])));
  const found = await Promise.all(trees.map((tree) => repository.paths(tree)));
  expect(found).toEqual(changes.map(({ path }) => ['base', path].toSorted()));
});
