import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { repositoryRoot } from '@whoosh/launcher';
import { CRASH_TESTS, filesOfSuite, SLOW_TESTS } from './slow-tests.ts';

test('each slow test exists', () => {
  expect([...SLOW_TESTS, ...CRASH_TESTS].filter((file) => !existsSync(join(repositoryRoot, file)))).toEqual(
    [],
  );
});

test('the other suites have exactly the files that the quick one leaves out', () => {
  const files = (suite: string | undefined) => filesOfSuite(suite, '.e2e.test.ts', ['**']);
  expect(files('slow').include).toContain('test/e2e/backup.e2e.test.ts');
  expect(files('quick')).toEqual({
    include: ['**'],
    exclude: [...files('slow').include, ...files('crashes').include],
  });
  expect(files(undefined)).toEqual({ include: ['**'], exclude: [] });
});
