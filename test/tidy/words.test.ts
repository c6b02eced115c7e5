/**
 * Bans words that readers of this code did not understand: private metaphors in place of the field's standard terms.
 * Each has its replacement, so that the error tells what to write.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { GENERATED } from '@whoosh/devkit';
import { expect, test } from 'vitest';
import { ROOT, trackedFiles } from './repository.ts';

const REPLACEMENTS: Readonly<Record<string, string>> = {
  stranger: 'unknown agent, unknown sender',
  ear: 'subscriber, subscription',
  desk: 'name the work: reporter, dashboard, context',
  shelf: 'cache, pool',
  shelves: 'caches, pools',
  lane: 'queue, worker',
  door: 'endpoint (HTTP), entry point (package)',
  twin: 'duplicate, the `_FILE` form of a variable',
  voice: 'publisher',
  tongue: 'write what the program does, such as "skips the claim"',
  bury: 'store as a dead letter',
  buries: 'stores as a dead letter',
  buried: 'stored as a dead letter',
  burial: 'dead letter',
  heir: 'next leader, transfer target',
  hose: 'load generator',
  deaf: 'disconnected, stalled',
  whoever: 'name the reader or the program',
  'to be had': 'available',
};

const words = Object.keys(REPLACEMENTS);
/** Whole words, in any case and in the plural. */
const asWord = new RegExp(`(?<![A-Za-z])(?:${words.join('|')})s?(?![a-z])`, 'i');
/** Parts of names in camel case, such as `secondEar`. */
const inName = new RegExp(
  `[a-z](?:${words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('|')})s?(?![a-z])`,
);

/** The banned word in a line of text, or undefined. */
function bannedWord(line: string): string | undefined {
  return (asWord.exec(line) ?? inName.exec(line))?.[0];
}

test.each([
  ['const secondEar = connect();', 'dEar'],
  ['class ClaimVoices {}', 'mVoices'],
  ['// Whoever reads this', 'Whoever'],
  ['the year is clear, and so is indoor heating', undefined],
  ['planes, earlier, hosed', undefined],
])('%s', (line, expected) => expect(bannedWord(line)).toBe(expected));

/** Words that readers of the manual expect in the form of their field. Code and links keep released names. */
const USER_WORDS = /\b(?:pictures?|recognis(?:e|es|ed)|undo(?:es|ne)?|an? notice)\b/i;

test('the manual says screenshot, detected, revert and warning', () => {
  const pages = trackedFiles().filter(
    (name) => /^(?:README|docs\/.*)\.md$/.test(name) && existsSync(join(ROOT, name)),
  );
  const found = pages.flatMap((name) => {
    const text = readFileSync(join(ROOT, name), 'utf8');
    const word = text.startsWith(GENERATED)
      ? null
      : USER_WORDS.exec(text.replaceAll(/`[^`\n]*`|\]\([^)]*\)/g, ''));
    return word === null ? [] : [`${name}: ${word[0]}`];
  });
  expect(found).toEqual([]);
});

test('names, comments, messages and documentation contain no banned word', () => {
  const files = trackedFiles().filter(
    (name) =>
      existsSync(join(ROOT, name)) &&
      /\.(ts|tsx|mjs|md|sql|ya?ml|sh|css|html)$|Makefile$|\.env\.example$/.test(name) &&
      !/(^|\/)(fixtures|testdata|deprecated)\/|^test\/tidy\/words\.test\.ts$/.test(name) &&
      !(name.endsWith('.md') && readFileSync(join(ROOT, name), 'utf8').startsWith(GENERATED)),
  );
  expect(files.length).toBeGreaterThan(1_000);
  const found = files.flatMap((name) =>
    readFileSync(join(ROOT, name), 'utf8')
      .split('\n')
      .flatMap((line, index, lines) => {
        // A released name stays as an alias, in a line that says "deprecated" or in the next one.
        const word = /deprecated/i.test(line + lines[index - 1]) ? undefined : bannedWord(line);
        return word === undefined ? [] : [`${name}:${index + 1}: "${word}" in: ${line.trim().slice(0, 100)}`];
      }),
  );
  expect(found, `Replacements: ${JSON.stringify(REPLACEMENTS, null, 2)}`).toEqual([]);
});
