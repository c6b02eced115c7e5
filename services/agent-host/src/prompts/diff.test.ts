import { expect, test } from 'vitest';
import { cutDiffNotices, diffPrompt } from './diff.ts';

function file(path: string, lines: number): string {
  const head = `diff --git a/${path} b/${path}\n--- a/${path}\n+++ b/${path}\n@@ -0,0 +1,${lines} @@\n`;
  return head + `+a line of ${path}\n`.repeat(lines);
}

test('a diff that fits is whole, with generated files last and without a notice', () => {
  const diff = file('Cargo.lock', 2) + file('src/pay.rs', 1);
  expect(diffPrompt(diff, 'a', 'b')).toContain(file('src/pay.rs', 1) + file('Cargo.lock', 2));
  expect(cutDiffNotices(diff)).toEqual([]);
});

test.each(['package-lock.json', 'data/cities.csv'])('a huge %s hides no other file', (huge) => {
  const diff = file(huge, 30_000) + file('src/pay.js', 1);
  const prompt = diffPrompt(diff, 'a', 'b');
  expect(prompt).toContain('+a line of src/pay.js');
  expect(prompt).toContain(`${huge} +30000 -0 (truncated)`);
  expect(prompt.length).toBeLessThan(201_000);
  expect(cutDiffNotices(diff)).toEqual([expect.stringContaining(`left out \`${huge}\`.`)]);
});

test('a generated file gets no room that a written one needs', () => {
  const prompt = diffPrompt(file('go.sum', 9_000) + file('main.go', 20_000), 'a', 'b');
  expect(prompt).toContain('go.sum +9000 -0 (not shown)');
  expect(prompt).not.toContain('+a line of go.sum');
});

test('the prompt names each file, also when most of them do not fit', () => {
  const paths = Array.from({ length: 1_000 }, (_, index) => `src/${index}.js`);
  const prompt = diffPrompt(paths.map((path) => file(path, 100)).join(''), 'a', 'b');
  expect(paths.filter((path) => !prompt.includes(`${path} +100 -0`))).toEqual([]);
  expect(prompt.length).toBeLessThan(250_000);
});
