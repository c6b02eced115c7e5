import { expect, test } from 'vitest';
import { graftExamples } from './doc-examples.ts';

const rust = (example: string, code: string) =>
  `/// \`\`\`\n/// ${example}\n/// \`\`\`\n#[inline]\npub fn double() { ${code} }\n`;
const python = (example: string, code: string) =>
  `def double(n):\n    """\n    >>> double(2)\n    ${example}\n    """\n    return ${code}\n`;

test.each([
  ['lib.rs', rust],
  ['double.py', python],
])('the code of %s gets the examples of another version', (path, write) => {
  expect(graftExamples(path, write('6', 'n * 3'), write('4', 'n * 2'))).toBe(write('4', 'n * 3'));
});
