import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fencedBlocks, withoutFencedBlocks } from '@whoosh/stdx';
import { ROOT, trackedFiles } from '../repository.ts';

export interface Example {
  /** File and line. */
  readonly place: string;
  readonly text: string;
}

export interface Block extends Example {
  readonly language: string;
  /** The word after the language, as in "yaml .whoosh.yaml". */
  readonly name: string;
}

export const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

/** Test data stands for the files of users, and records of releases and decisions describe their own time. */
const NO_MANUAL = /(?:^|\/)(?:testdata|fixtures|samples?|adr)\//;
const FILES = trackedFiles().filter((file) => file.endsWith('.md') && !NO_MANUAL.test(file));

export const BLOCKS: readonly Block[] = FILES.flatMap((file) => {
  const markdown = read(file);
  const lines = markdown.split('\n');
  return fencedBlocks(markdown).map(({ start, content }) => {
    const [language = '', name = ''] = (lines[start] ?? '')
      .replace(/^.*?(?:`{3,}|~{3,})\s*/, '')
      .split(/\s+/);
    return { place: `${file}:${start + 1}`, language, name, text: content };
  });
});

export const CODE_SPANS: readonly Example[] = FILES.flatMap((file) =>
  withoutFencedBlocks(read(file))
    .split('\n')
    .flatMap((line, at) =>
      Array.from(line.matchAll(/`([^`]+)`/g), ([, text = '']) => ({ place: `${file}:${at + 1}`, text })),
    ),
);
