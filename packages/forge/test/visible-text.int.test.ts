/** Compares the rules for visible text with the HTML of a real Gitea. In each text, people see the giraffe and not the zebra. */
import { visibleMarkdown } from '@whoosh/stdx';
import { openTestGitea } from '@whoosh/testkit';
import { expect, test } from 'vitest';

const TEXTS = [
  'a <!-- zebra --> giraffe',
  '<!--\r\n\r\n```\r\nzebra\r\n```\r\n\r\n--> giraffe',
  'giraffe\n\n<!-- a\n\nzebra',
  'a <!-- b\n\ngiraffe -->',
  '<div>giraffe <!--\n\n`-->` zebra',
  "<div>giraffe <a title='\n\nzebra",
  '<div>\n`<!-- zebra -->` giraffe\n</div>',
  '<details>\n\n```html\n<!-- giraffe -->\n```\n\n</details>',
  '<pre>\n<!-- zebra -->giraffe</pre>',
  '    <!-- giraffe -->',
  '- giraffe\n\n    <!-- zebra -->',
  '> ~~~\n> <!-- giraffe -->\n\n<!-- zebra -->',
  '`<!-- giraffe -->` \\`<!-- zebra -->`',
  '\\<!-- giraffe --> <b title="`"> <!-- zebra --> `',
  '&lt;!-- giraffe --&gt;',
  '<\u200b!-- giraffe -->',
  '\u200b```\n<!-- zebra -->\ngiraffe',
  'giraffe <!DOCTYPE zebra> <![CDATA[ zebra ]]>',
  'giraffe List<zebra> <add a zebra>',
  'a <script> tag\n\ngiraffe',
  '<style>giraffe <!-- zebra --></style>',
  'a <?php giraffe <!-- zebra --> ?>',
  'a < giraffe > b',
  '<https://example.com/giraffe>',
  '> a <b\n> title="zebra">giraffe</b>',
  '<div hidden data-a="> zebra">giraffe</div>',
  ...['iframe', 'noscript', 'object', 'title', 'noembed'].map((name) => `a <${name}>zebra</${name}> giraffe`),
  'giraffe <object>\n\n```\n</object> zebra\n```',
  '[giraffe](/a "zebra") ![a [b] zebra](/a.png) [](/zebra)',
  '[//]: # (zebra)\ngiraffe',
  '[giraffe][a]\n\n[a]: /a\n  "zebra"\n[A]: /zebra',
  'a\n[b]: giraffe',
  '- [a]: zebra\n- giraffe',
  'a[^1]\n\n[^1]: a giraffe <!-- zebra -->\n[^2]: a zebra\n\n    zebra',
  'giraffe\n[^1]: a zebra',
  '```js zebra\ngiraffe\n```',
  '# giraffe {title="zebra"}',
  '| a |\n|---|\n| b \\| giraffe | zebra |',
  'a | b\n-|-\n`giraffe | <!-- zebra -->`',
  '$$\n```\n$$\n\ngiraffe <!-- zebra -->',
  '$$\na\n$$\n\n```\n<!-- giraffe -->\n```',
  'giraffe $a`b$ <!-- zebra --> `',
  'a\n:   giraffe\n\n    <!-- zebra -->',
  '---\na: |\n  ```\n---\ngiraffe <!-- zebra -->',
  `${'>'.repeat(120)} giraffe <!-- zebra -->`,
];

test('the visible text has the words that Gitea renders', async () => {
  await using gitea = await openTestGitea();
  await gitea.createUser('dev');
  const headers = {
    authorization: `token ${await gitea.createToken('dev', ['all'])}`,
    'content-type': 'application/json',
  };
  const animalsIn = (text: string) => ['giraffe', 'zebra'].filter((word) => text.includes(word)).join();
  for (const text of TEXTS) {
    const body = JSON.stringify({ text, mode: 'comment' });
    const html = await (
      await fetch(`${gitea.url}/api/v1/markdown`, { method: 'POST', headers, body })
    ).text();
    expect
      .soft([html.replaceAll(/<[^>]*>/g, ''), visibleMarkdown(text)].map(animalsIn), `${text}\n${html}`)
      .toEqual(['giraffe', 'giraffe']);
  }
});
