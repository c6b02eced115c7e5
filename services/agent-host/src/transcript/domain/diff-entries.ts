import { shorten } from '@whoosh/stdx';
import { splitDiff } from '@whoosh/workspace/domain';
import { type NewEntry } from './entry.ts';

const FILES_MAX = 30;
const FILE_CHARACTERS_MAX = 6_000;
const PATH_CHARACTERS_MAX = 400;

/** One entry for each file of a `git diff`, with the number of added and removed lines in its title. */
export function diffEntries(diff: string): NewEntry[] {
  const files = splitDiff(diff);
  const entries = files.slice(0, FILES_MAX).map(({ path, text, hunks, added, removed }): NewEntry => {
    const title = `${path.slice(0, PATH_CHARACTERS_MAX).toWellFormed()} +${added} \u2212${removed}`;
    const shown = hunks || text.slice('diff --git '.length);
    return { kind: 'diff', title, text: shorten(shown, FILE_CHARACTERS_MAX) };
  });
  const more = files.length - FILES_MAX;
  return more > 0 ? [...entries, { kind: 'diff', title: `${more} more files`, text: '' }] : entries;
}

/** The changed lines of one edit, in the form of `git diff`. */
export function editText(path: string, before: string, after: string): string {
  const [old, now] = [linesOf(before), linesOf(after)];
  let start = 0;
  while (start < old.length && start < now.length && old[start] === now[start]) start += 1;
  let end = 0;
  while (end < Math.min(old.length, now.length) - start && old.at(-1 - end) === now.at(-1 - end)) end += 1;
  const removed = old.slice(start, old.length - end).map((line) => `-${line}`);
  const added = now.slice(start, now.length - end).map((line) => `+${line}`);
  return [`@@ ${path} @@`, ...removed, ...added].join('\n');
}

function linesOf(text: string): string[] {
  return text === '' ? [] : text.replace(/\n$/, '').split('\n');
}
