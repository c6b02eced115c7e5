import type { transcripts } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { TranscriptText } from './transcript-text.ts';

type Entry = Omit<transcripts.TranscriptEntry, 'at'>;

/** The lines without the column of the time. */
function print(entries: readonly (Entry | 'pause')[], isFull = false): string[] {
  const text = new TranscriptText({ isFull });
  const printed = entries.flatMap((entry) =>
    entry === 'pause' ? text.pause(false) : text.add({ at: '2026-01-01T00:00:00Z', ...entry }),
  );
  return [...printed, ...text.pause(true)].flatMap((each) => each.split('\n')).map((line) => line.slice(10));
}

const message = (text: string): Entry => ({ kind: 'message', id: 'm', text });
const tool = (status: Entry['status'], text = 'output'): Entry => ({
  kind: 'tool',
  id: 't',
  title: 'npm test',
  status,
  text,
});

test('a growing message is printed once, in whole lines', () => {
  const parts = [
    message('I re'),
    'pause',
    message('I read.\nThen'),
    message('I read.\nThen I write.'),
  ] as const;
  expect(print(parts)).toEqual(['I read.', 'Then I write.']);
});

test('the result of a turn is printed as a sentence, and other JSON stays', () => {
  const text = 'Ready.\n```json\n{"outcome":"no_change","summary":"It works."}\n';
  expect(print([message(text), message(`${text}\`\`\``)])).toEqual([
    'Ready.',
    'Result: no change. It works.',
  ]);
  expect(print([message('```json\n[1]\n```')])).toEqual(['```json', '[1]', '```']);
});

test('a tool is printed when it ends, and before that only when it takes long', () => {
  expect(print([tool('running'), tool('done'), tool('done')])).toEqual(['✓ npm test']);
  expect(print([tool('running'), 'pause', tool('running'), 'pause', tool('done')])).toEqual([
    '… npm test',
    '✓ npm test',
  ]);
});

test('what has ended without a status is not marked as passed', () => {
  expect(print([tool('running'), tool(undefined)])).toEqual(['– npm test']);
});

test('a failure shows the end of its output, and says what is left out', () => {
  const lines = print([tool('failed', Array.from({ length: 20 }, (_, line) => line).join('\n'))]);
  expect([lines[0], lines[1], lines.at(-1)]).toEqual([
    '✗ npm test',
    '  │ (8 lines before; see --full)',
    '  │ 19',
  ]);
});

test('thoughts and the output of a tool appear only in full', () => {
  const entries = [{ kind: 'thought', id: 'a', text: 'Hm.' }, tool('done')] as const;
  expect(print(entries)).toEqual(['✓ npm test']);
  expect(print(entries, true)).toEqual(['Thinks: Hm.', '✓ npm test', '  │ output']);
});
