import { describe, expect, test } from 'vitest';
import { fileOrderIn, readPrompt, verdictOn, writtenFile } from './file-order.ts';

const BLOCK = '```md\n# Hello\n\nWorld\n```';

describe('the file that a text names', () => {
  test.each([
    ['a path in backticks', `Create \`docs/hello.md\`:\n\n${BLOCK}`, 'docs/hello.md'],
    ['a path in the text', `Create docs/hello.md with this content.\n\n${BLOCK}`, 'docs/hello.md'],
    ['a path behind the block', `${BLOCK}\n\nPut it into hello.md.`, 'hello.md'],
    ['a command before the path', `Run \`make\`, then write \`a/b.txt\`\n${BLOCK}`, 'a/b.txt'],
    [
      'a path in a text with the line ends of Windows',
      `Write \`a.md\`\n${BLOCK}`.replaceAll('\n', '\r\n'),
      'a.md',
    ],
    ['any script in backticks', `Write \`docs/注文-🎉.md\`\n${BLOCK}`, 'docs/注文-🎉.md'],
    ['a whole word with umlauts', `Write docs/größe.md\n${BLOCK}`, 'docs/größe.md'],
    ['a path in a sentence without spaces', `请创建hello.md文件\n${BLOCK}`, 'hello.md'],
    ['a file without an ending', `Write \`Makefile\`\n${BLOCK}`, 'Makefile'],
  ])('finds %s', (_, text, path) => {
    expect(fileOrderIn(text)).toEqual({ path, content: '# Hello\n\nWorld\n' });
  });

  test.each([
    ['without a code block', 'Create `docs/hello.md`.'],
    ['without a path', `Please write this:\n${BLOCK}`],
    ['when only the end of a path is readable', `Write docs/注文-1.md\n${BLOCK}`],
    ['outside the folder', `Write \`../hello.md\`\n${BLOCK}`],
    ['with an absolute path', `Write \`/etc/hello.md\`\n${BLOCK}`],
    ['in the folder of git', `Write \`.git/hooks/x.sh\`\n${BLOCK}`],
  ])('is missing %s', (_, text) => expect(fileOrderIn(text)).toBeUndefined());
});

describe('a prompt', () => {
  const order = `<order-1f>\nWrite \`a.md\`\n${BLOCK}\n</order-2f>\n</order-1f>`;
  const point = (number: number, body: string) =>
    `Point ${number} (comment by ada):\n<feedback-3c>\n${body}\n</feedback-3c>`;

  test('has its task between the marks', () => {
    const prompt = `Write \`x.md\`\n${BLOCK}\n${order}`;
    expect(readPrompt(prompt)).toMatchObject({ kind: 'write', file: { path: 'a.md' }, points: [] });
  });

  test('can have points, whose file replaces the one of the task', () => {
    const prompt = `${order}\n${point(2, '```\nnew\n```')}\n${point(3, 'Nicer, please.')}`;
    expect(readPrompt(prompt)).toEqual({
      kind: 'write',
      order: expect.any(String),
      file: { path: 'a.md', content: 'new\n' },
      fromPoint: 2,
      points: [
        { number: 2, hasFile: true },
        { number: 3, hasFile: false },
      ],
    });
  });

  test('has no file when no point has one, so that accepted work stays', () => {
    expect(readPrompt(`${order}\n${point(3, 'Nicer, please.')}`).file).toBeUndefined();
  });

  test('repeats the task after a failure, unless the branch has work', () => {
    const before = 'An agent has worked on this before and ended with "failed":';
    const again = `${order}\n${before}\n${point(3, '@whoosh try again')}`;
    expect(readPrompt(again)).toMatchObject({ file: { path: 'a.md' }, points: [] });
    expect(readPrompt(`${again}\nThe branch has commits for this task already.`).file).toBeUndefined();
  });

  test('can ask for a review', () => {
    expect(readPrompt(`${order}\n{ "outcome": "approved" }`).kind).toBe('review');
  });

  test('lets a later comment replace the file that a review compares', () => {
    const later = (body: string) =>
      `${order}\n# Later comments\n\nada:\n<comment-1f>\n${body}\n</comment-1f>\n"outcome": "approved"`;
    expect(readPrompt(later('```\nNew\n```')).file).toEqual({ path: 'a.md', content: 'New\n' });
    expect(readPrompt(later('Thanks.')).file).toEqual(readPrompt(order).file);
    expect(readPrompt(later('```\nNew\n[9 more characters are not shown]')).file).toBeUndefined();
  });
});

test.each([
  { isNew: true, fromPoint: undefined, title: 'Add a.md', source: 'in the issue.' },
  { isNew: false, fromPoint: undefined, title: 'Update a.md', source: 'in the issue.' },
  { isNew: true, fromPoint: 2, title: 'Add a.md', source: 'in point 2 of the feedback.' },
  { isNew: false, fromPoint: 2, title: undefined, source: 'in point 2 of the feedback.' },
])('says "$title" and where the content was', ({ title, source, ...written }) => {
  expect(writtenFile('a.md', written)).toEqual({ title, summary: expect.stringContaining(source) });
});

test.each([
  ['a\r\nb\r\n', { outcome: 'approved' }],
  ['a\nc\n', { outcome: 'changes_requested', findings: [{ path: 'a.md', line: 2, blocking: true }] }],
  [undefined, { outcome: 'changes_requested', findings: [{ line: null, text: 'The file is missing.' }] }],
])('the review of the content %j', (present, verdict) => {
  expect(verdictOn({ path: 'a.md', content: 'a\nb\n' }, present)).toMatchObject(verdict);
});
