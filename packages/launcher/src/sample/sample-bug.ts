/** A repository with a bug, for the first tutorial. The built-in agent has a script for its fix. */
import { createNamedRepository, request } from './sample-issues.ts';

const FILES = {
  '.whoosh.yaml': 'untested_changes: show\n',
  'package.json': '{\n  "private": true,\n  "scripts": { "test": "node --test" }\n}\n',
  'format.mjs': 'export const formatCents = (cents) => `$${Math.floor(cents / 100)}.${cents % 100}`;\n',
  'format.test.mjs': `import assert from 'node:assert';
import test from 'node:test';
import { formatCents } from './format.mjs';

test('prints dollars and cents', () => {
  assert.equal(formatCents(1250), '$12.50');
});
`,
};

/** Leaves an existing one as it is. */
export async function createSampleBug(gitea: string, operatorToken: string): Promise<void> {
  const repository = await createNamedRepository(gitea, operatorToken, 'invoices');
  if (repository === undefined) return;
  const files = Object.entries(FILES).map(([path, text]) => ({
    operation: 'create',
    path,
    content: btoa(text),
  }));
  await request(gitea, operatorToken, 'POST', `/repos/${repository}/contents`, {
    message: 'Format amounts',
    files,
  });
}
