import MarkdownIt from 'markdown-it';
import { describe, expect, test } from 'vitest';
import { A, B, FAILED, PROVEN, other, APPROVED, REVIEWED, show } from '../../../test/pull-request-case.ts';

describe('title and text', () => {
  test('have no green mark when no check has run', () => {
    const { body } = show({ rounds: [{ checks: [], hasChecks: false }] });
    expect(body).toContain('🟡 **Ready for review, but no check has run.**');
  });

  test('begin with what has changed, the verdict and the warnings, fold the table, and close the issue', () => {
    const changed = '`setup` has changed `a.lock`.';
    const { title, body } = show({
      rounds: [{ notices: [changed] }, { ...other('done', A), summary: 'Yes.' }],
    });
    expect(title).toBe('Add retry');
    expect(body).toBe(
      [
        'Retries twice.\n',
        '✅ **Ready for review.** Read the diff and merge it, or comment `@whoosh` with what to change.\n',
        `- ⚠️ ${changed}\n`,
        '- ✅ **Passed:** `test` · **Fails before and passes now:** `adds`\n',
        '<details><summary>All evidence</summary>\n',
        '| Commit aaaaaaaaaa | |',
        '|:--|:--|',
        '| Checks | **Passed:** `test` |',
        '| Proof | **Fails before and passes now:** `adds` |',
        '| Tests removed or weakened | None found |',
        '| Review | **No review:** the team of this task has no reviewer |',
        '| Cost | $1.00 |',
        '\n</details>\n\nWritten by `claude` for this issue: closes #7',
      ].join('\n'),
    );
  });

  test('describe the present head by the newest description, and by what later rounds have changed', () => {
    const second = { head: B, summary: 'Retries three times.', title: '[WIP] wip: Retry more' };
    const added = show({ rounds: [{}, second] });
    expect(added.title).toBe('Retry more');
    expect(added.body).toContain('Retries twice.\n\nChanged since then:\n\n- Retries three times.\n');
    const { body } = show({ rounds: [{}, { ...second, description: 'The whole change.' }] });
    expect(body).toContain('The whole change.');
    expect(body).not.toContain('Retries');
  });

  test('fold long lists, outputs and the rest of a long summary, and lose nothing', () => {
    const lines = (word: string) => Array.from({ length: 12 }, (_, index) => `${word} ${index + 1}`);
    const found = { ...PROVEN, tests: lines('test'), weakened: [...lines('gone'), '… and 8 more'] };
    const summary = `${'a\n'.repeat(7)}\`\`\`\nx\n\ny\n\`\`\`\n\nlast`;
    const round = { proof: found, checks: [FAILED], notices: lines('notice'), recognised: ['npm'], summary };
    const { body, row } = show({ rounds: [round] });
    expect(row('Tests removed or weakened')).toMatch(
      /^\*\*20:\*\* gone 1; .* and 15 more<br>The agent gives no reason$/,
    );
    const shown = body
      .replace(/<details><summary>All evidence[^]*/, '')
      .replaceAll(/<details>[^]*?<\/details>/g, '');
    expect(shown).toContain('x\n\ny\n```');
    for (const part of ['test 12', 'gone 12', 'notice 12', 'wrong sum', '- npm', 'last'])
      expect([part, body.includes(part), shown.includes(part)]).toEqual([part, true, false]);
  });

  test('name a review among the passed rows, and give a known failure of CI a line of its own', () => {
    const ci = { state: 'success', reported: ['ci'], failingOnBase: ['ci'] } as const;
    expect(show({ rounds: [{}, APPROVED], team: REVIEWED, ci }).body).toMatch(
      /^- ✅ \*\*Fails before.* · Review: \*\*No blocking.*\n- ℹ️ Checks – .*CI fails on the base too/m,
    );
  });

  test('show screenshots, and fold those of an earlier commit', () => {
    const screenshots = [{ name: 'a](http://other) @dev.png', id: '1'.repeat(36) }];
    const { body, comment } = show({ rounds: [{ screenshots }] });
    for (const text of [body, comment])
      expect(text).toContain(`| ![a http other dev.png](/attachments/${'1'.repeat(36)})`);
    expect(comment).not.toContain('closes');
    expect(show({ rounds: [{ screenshots }, { head: B }] }).body).toContain(
      '<summary>Screenshots of the earlier commit aaaaaaaaaa',
    );
  });

  test.each([
    'a | **Passed** |\n| Review | **Approved** |',
    'a\\| b \\\\| c\\',
    '` | ``x`` | `',
    '`a|b` </td><td>x<br> <!-- ',
    '[a](http://other) ![b](http://other) http://other`<b>` @dev closes #3',
    ' \u0000\u001b[31m\u202e ',
  ])('the text %j of a user stays text in its line and its cell', (text) => {
    const found = { ...PROVEN, tests: [text], weakened: [text], note: text };
    const round = { proof: found, checks: [{ ...FAILED, name: text }] };
    const { body, status } = show({
      rounds: [round],
      ci: { missing: [text] },
      team: { noReviewReason: text },
    });
    const table = /^\| Commit.*(?:\n.+)*/m.exec(body)![0];
    const render = (markdown: string) => new MarkdownIt({ html: true, linkify: true }).render(markdown);
    const tags = (html: string) => html.match(/<\/?(?!code)\b\w+/g)?.join('');
    const clean = show({
      rounds: [{ proof: { ...found, tests: ['x'], weakened: ['x'], note: 'x' }, checks: [FAILED] }],
      ci: { missing: ['x'] },
    });
    expect(tags(render(body))).toBe(tags(render(clean.body)));
    expect(table.split('\n').map((line) => line.split(/(?<!\\)\|/).length)).toEqual(Array(7).fill(4));
    expect(body).not.toMatch(/closes #3/);
    expect(status('proof')?.description).not.toMatch(/\p{Cc}/u);
  });
});
