import { expect, test } from 'vitest';
import { graftExamples, splitSource } from './embedded-tests.ts';

const rust = (example: string, code: string) =>
  `/// \`\`\`\n/// ${example}\n/// \`\`\`\n#[inline]\npub fn double() { ${code} }\n`;
const python = (example: string, code: string) =>
  `def double(n):\n    """\n    >>> double(2)\n    ${example}\n    """\n    return ${code}\n`;

test.each<[string, typeof rust]>([
  ['lib.rs', rust],
  ['double.py', python],
  ['impl.rs', (example, code) => rust(example, code).replace('pub fn double()', '// Why.\nimpl A for B')],
  ['quotes.py', (example, code) => python(example, code).replaceAll('"', "'")],
  ['crlf.py', (example, code) => python(example, code).replaceAll('\n', '\r\n')],
  ['module.py', (example, code) => `# Why.\n"""\n>>> n\n${example}\n"""\nn = ${code}\n`],
])('the code of %s gets the examples of another version', (path, write) => {
  expect(graftExamples(path, write('6', 'n * 3'), write('4', 'n * 2'))).toBe(write('4', 'n * 3'));
});

test.each([
  ['lib.rs', '#[inline]\npub fn double() { old }\n', rust],
  ['double.py', 'def double(n):\n    return old\n', python],
])('an item in %s gets its first example', (path, bare, write) => {
  expect(graftExamples(path, bare, write('4', 'new'))).toBe(write('4', 'old'));
});

test('a comment inside of a comment does not hide the inline tests', () => {
  const code = '/* glob("src/**/a") */\nfn f() {}';
  const tests = '\n#[test]\nfn finds() { f("a"); }';
  expect(splitSource('lib.rs', code + tests)).toEqual({ code, tests });
});
