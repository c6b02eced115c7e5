import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { repositoryRoot } from '@whoosh/launcher';
import { filesOfSuite, SLOW_TESTS } from './slow-tests.ts';

test('each slow test exists', () => {
  expect(SLOW_TESTS.filter((file) => !existsSync(join(repositoryRoot, file)))).toEqual([]);
});

test('the slow suite has exactly the files that the quick one leaves out', () => {
  const files = (suite: string | undefined) => filesOfSuite(suite, '.e2e.test.ts', ['**']);
  expect(files('slow').include).toContain('test/e2e/backup.e2e.test.ts');
  expect(files('quick')).toEqual({ include: ['**'], exclude: files('slow').include });
  expect(files(undefined)).toEqual({ include: ['**'], exclude: [] });
});
