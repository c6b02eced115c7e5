/** packages/forge/test/visible-text.int.test.ts compares further cases with a real Gitea. */
import { expect, test } from 'vitest';
import { visibleMarkdown } from './markdown.ts';

test.each([
  '# Title\r\n\r\n- [ ] a[0] < b && `<T>`\r\n\r\n```html\r\n<!-- a -->\r\n```\r\n',
  '<details open><summary>Log</summary>\n\n    <a b>\n\n</details>',
  '![image.png](/attachments/1) <img width="20" alt="a b.png" src="/attachments/2">',
  '[a][b] [c][^1]\n\n[b]: /b\n[c]: /c\n\n[^1]: See [c].',
  '| a | b |\n|---|---|\n| | `c \\| d` |\n',
  '👩\u200D💻 ❤\uFE0F 1\uFE0F\u20E3 می\u200Cخواهم 🏴\u{E0067}\u{E0062}\u{E0073}\u{E0063}\u{E0074}\u{E007F}',
])('%j stays as it is', (text) => {
  expect(visibleMarkdown(text)).toBe(text);
});

test.each([
  ['a<!-- b -->c\n\n<!-- whoosh:d -->', 'ac'],
  ['a\u200B\u200D\u202E\u00AD\u{E0041}\u3164b&#xE0041;&zwj;&amp;', 'ab&amp;'],
  ['🏴\u{E0067}\u{E006F}\u{E007F} 😀\u{E0100}\u{E0101}', '🏴 😀'],
  ['```\na\u{E0041}&zwj;\n```', '```\na&zwj;\n```'],
  ['<span style="color: transparent"><span>a</span>b</span>c', '<span></span>c'],
  ['<video src="a.mp4">b</video>', '<video src="a.mp4"></video>'],
  ['a <video> b\n\nc', 'a <video>\n\nc'],
  ['```mermaid\n%% a\npie\n```', '```mermaid\n\npie\n```'],
])('%j shows %j', (text, shown) => {
  expect(visibleMarkdown(text)).toBe(shown);
});

test.each(['<!-- ', '<a b="', '[', '[a](', '[a](b "', '` `` ', '<?', '$`', '&a', '|'])(
  'a long row of %j ends',
  (piece) => {
    expect(visibleMarkdown(`a ${piece.repeat(50_000)}\n\n<!-- zebra -->`)).not.toContain('zebra');
  },
);
