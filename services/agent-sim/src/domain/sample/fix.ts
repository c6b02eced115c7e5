/** The script of the built-in agent for the bug in the sample's `acme/invoices`, which the first tutorial fixes. */

export const SAMPLE_FIX = {
  kind: 'fix',
  title: 'Always print two digits for cents',
  /** The issue must have this text. */
  description: 'formatCents(1205)',
  files: {
    'format.mjs': `export const formatCents = (cents) => \`$\${Math.floor(cents / 100)}.\${String(cents % 100).padStart(2, '0')}\`;\n`,
    'zero.test.mjs': `import assert from 'node:assert';
import test from 'node:test';
import { formatCents } from './format.mjs';

test('keeps the zero before a single cent digit', () => {
  assert.equal(formatCents(1205), '$12.05');
});
`,
  },
} as const;
