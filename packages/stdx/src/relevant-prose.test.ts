import { expect, test } from 'vitest';
import { relevantProse } from './relevant-prose.ts';

test.for([
  '## Out of scope',
  '## Out of scope:',
  '### Non-goals',
  '## Non goals (for now)',
  '## 4. Explicitly out of scope',
  '## Not in scope',
  '## Not in scope\r',
  '**Out of scope**',
  '**Out-of-scope:**',
  'Out of scope:',
  'Out of scope\n============',
  'Non-Goals\n---',
  "## What we won't do",
  '## This project does not cover',
  '## 🚫 Exclusions',
  '## Future work',
  '## Outside the scope',
  '## Not part of this project',
])('removes the section under %j', (heading) => {
  const text = `# Shop\n\nA catalogue.\n\n${heading}\n\n- payments\n\n# Details\n\nFast.`;
  const prose = relevantProse(text);
  expect(prose).not.toContain('payments');
  expect(prose).toContain('A catalogue.');
  expect(prose).toContain('Fast.');
});

test.for([
  'Out of scope: payments and refunds',
  '- **Out of scope:** payments',
  '* Non-goals: payments',
  'Excluded: payments',
  '~~payments~~',
  '<!-- say whether you need payments -->',
  '```\npayments\n```',
  '````\n```\npayments\n```\n````',
  '~~~yaml\npayments: true\n~~~',
  'See https://example.org/payments',
])('removes what %j excludes', (line) => {
  expect(relevantProse(`A catalogue.\n${line}\nFast.`)).not.toContain('payments');
  expect(relevantProse(`A catalogue.\n${line}\nFast.`)).toMatch(/^A catalogue\.[\s\S]*Fast\.$/);
});

test.for([
  '## In scope\n\n- payments',
  '## Scope\n\npayments',
  '## Goals\n\n- payments',
  '## Non-goals\n\n- a blog\n\n## Goals\n\n- payments',
  '## Out of scope\n\n### Blog\n\nNothing.\n\n## Details\n\npayments',
  'Scope: payments',
  '```npm ci``` fails for\npayments',
  '## Non-goals\r\n\r\n- a blog\r\n\r\n## Goals\r\n\r\n- payments',
  '## Non-functional requirements\n\npayments are safe',
  '## Outcome\n\npayments',
  '## Outages\n\npayments',
])('keeps %j', (text) => {
  expect(relevantProse(text)).toContain('payments');
});

test('keeps subsections of an excluded section out', () => {
  expect(relevantProse('## Out of scope\n\n### Shop\n\npayments\n\n## Goals\n\nspeed')).not.toContain(
    'payments',
  );
});

test('reads any long text in bounded time', () => {
  for (const part of ['```', '<!--', '**a', '# ', 'a: ', '~~', '\n', 'https://']) {
    expect(relevantProse(part.repeat(60_000)).length).toBeLessThanOrEqual(60_000 * part.length);
  }
});
