/** The judgement, and the table and the statuses that show the same evidence. */
import { type proof, type work } from '@whoosh/contracts';
import MarkdownIt from 'markdown-it';
import { describe, expect, test } from 'vitest';
import { type TeamState } from '../../tasks/domain/team-state.ts';
import { type StoredResult } from '../../tasks/work-store.ts';
import { commitStatuses } from './commit-statuses.ts';
import { pullRequestText, tableComment } from './description.ts';
import { isDraftWanted } from './draft.ts';
import { collectEvidence } from './evidence.ts';
import { type LaterHead } from './later-head.ts';
import { type CiState } from './pull-request-state.ts';
import { judgeReadiness } from './readiness.ts';

const [A, B, C] = ['a'.repeat(40), 'b'.repeat(40), 'c'.repeat(40)] as const;
const PASSED: work.CheckResult = { name: 'test', status: 'passed', exit_code: 0, output: '' };
const FAILED: work.CheckResult = { name: 'test', status: 'failed', exit_code: 1, output: 'wrong sum' };
const PROVEN: proof.Proof = {
  verdict: 'proven',
  kind: 'fix',
  is_kind_claimed: true,
  tests: ['adds'],
  weakened: [],
};
const DONE: StoredResult = {
  id: '',
  taskId: '',
  attempt: 1,
  round: 1,
  at: 0,
  isPublished: true,
  agent: 'claude',
  title: null,
  notices: [],
  recognised: [],
  findings: [],
  answers: [],
  checks: [PASSED],
  hasChecks: true,
  outcome: 'done',
  head: A,
  summary: 'Retries twice.',
  proof: PROVEN,
};
const NO_CI: CiState = {
  state: 'none',
  failed: [],
  reported: [],
  missing: [],
  failingOnBase: [],
  notStarted: [],
};
const RED: Partial<CiState> = { state: 'failure', failed: [{ name: 'ci', description: '', url: '' }] };

type Round = Partial<StoredResult>;
const other = (outcome: StoredResult['outcome'], head: string | null = null): Round => {
  return { outcome, head, checks: [], proof: undefined };
};
const [APPROVED, BLOCKING] = [other('approved', A), other('changes_requested', A)];
const REVIEWED = { hasReviewer: true, isReviewRound: true };

interface Case {
  readonly rounds?: readonly Round[];
  readonly team?: Partial<TeamState>;
  readonly ci?: Partial<CiState>;
  readonly head?: string;
  readonly later?: Partial<LaterHead>;
  readonly feedback?: { stored: number; read: number };
  readonly hasConflict?: boolean;
  readonly problems?: readonly string[];
}

/** Unless the case says otherwise, a team of one rests after its last result, and everything has passed. */
function show({ rounds = [{}], feedback = { stored: 0, read: 0 }, problems = [], ...given }: Case) {
  const results = rounds.map((round, index) => ({ ...DONE, round: index + 1, ...round }));
  const rest = { isIdle: true, isReviewRound: false, hasReviewer: false, feedback: 0, reason: null };
  const team = { ...rest, round: results.length, ...given.team };
  const later = given.later && { commit: C, at: 0, isBaseMerge: false, checks: [PASSED], ...given.later };
  const head = given.head ?? later?.commit ?? results.findLast(({ outcome }) => outcome === 'done')!.head!;
  const evidence = collectEvidence({ head, results, later, team, ci: { ...NO_CI, ...given.ci } });
  const hasConflict = given.hasConflict ?? false;
  const readiness = judgeReadiness({ evidence, results, feedback, hasConflict, problems });
  const issue = { number: 7, title: 'Add retry' };
  const parts = { issue, results, evidence, readiness, warnings: problems, cost: '$1.00' };
  const { title, body } = pullRequestText(parts);
  const row = (name: string) => new RegExp(`^\\| ${name} \\| (.*) \\|$`, 'm').exec(body)?.[1];
  const statuses = commitStatuses(evidence, '');
  const status = (name: string) => statuses.find((each) => each.name === `whoosh/${name}`);
  return { evidence, readiness, title, body, row, status, comment: tableComment(parts) };
}

describe('the judgement', () => {
  test.each<[string, Case]>([
    ['a team of one rests', {}],
    [
      'code has no check',
      { rounds: [{ checks: [{ ...FAILED, status: 'could_not_run', cause: 'uncovered' }] }] },
    ],
    ['the reviewer has approved the head', { rounds: [{}, APPROVED], team: REVIEWED }],
    ['a review names no commit', { rounds: [{}, other('approved')], team: REVIEWED }],
    [
      'a blocking finding is repaired',
      { rounds: [{}, BLOCKING, { head: B }, other('approved', B)], team: REVIEWED },
    ],
    [
      'an answer has changed nothing',
      {
        rounds: [{}, APPROVED, other('no_change')],
        team: { hasReviewer: true, feedback: 1 },
        feedback: { stored: 1, read: 1 },
      },
    ],
    ['a round on the same commit has run no checks', { rounds: [{}, other('done', A)] }],
    ['a check fails on the base too', { rounds: [{ checks: [{ ...FAILED, status: 'failed_before' }] }] }],
    [
      'proof is missing, and a test is removed',
      { rounds: [{ proof: { ...PROVEN, verdict: 'no_test', weakened: ['x'] } }] },
    ],
    ["the checks of a person's push have passed", { rounds: [{}, APPROVED], team: REVIEWED, later: {} }],
  ])('is ready when %s', (_, given) => {
    expect(show(given).readiness).toEqual({ state: 'ready' });
  });

  test.each<[string, Case]>([
    ['a review or another round may follow', { team: { isIdle: false } }],
    // The team still rests from the round before.
    ['a review or another round may follow', { rounds: [{}, { head: B }], team: { round: 1 } }],
    ['it waits for the reviewer', { team: { ...REVIEWED, isIdle: false, round: 2 } }],
    [
      'it waits for the agent',
      { rounds: [{ checks: [FAILED] }, BLOCKING], ci: RED, team: { isIdle: false, round: 3 } },
    ],
    ['new feedback waits for the agent', { feedback: { stored: 1, read: 0 }, hasConflict: true }],
    ['it waits for CI', { ci: { state: 'pending' } }],
    ['it waits for CI', { ci: { ...RED, toRepair: [] } }],
    ['its checks run', { later: { checks: undefined } }],
    ['its checks run', { head: B }],
  ])('waits while %s', (reason, given) => {
    expect(show(given).readiness).toMatchObject({ state: 'waiting', reason });
  });

  test.each<[string, Case]>([
    ['`test` failed, and its checks in Gitea fail', { rounds: [{ checks: [FAILED] }], ci: RED }],
    ['`test` failed', { rounds: [{ checks: [FAILED] }, other('done', A)] }],
    ['`test` failed', { later: { checks: [FAILED] } }],
    ['`test` could not run', { rounds: [{ checks: [{ ...FAILED, status: 'could_not_run' }] }] }],
    ['its checks have no results', { rounds: [{}, other('done', B)] }],
    ['CI has not finished `ci`', { ci: { state: 'pending', unfinished: ['ci'] } }],
    ['no runner has started `ci`', { ci: { state: 'pending', notStarted: ['ci'] } }],
    ['required checks have not reported: `ci/*`', { ci: { state: 'pending', missing: ['ci/*'] } }],
    ['the reviewer has found a blocking defect', { rounds: [{}, BLOCKING], team: REVIEWED }],
    ['the reviewer has found a blocking defect', { rounds: [{}, BLOCKING], team: REVIEWED, later: {} }],
    ['the reviewer has failed', { rounds: [{}, other('failed', A)], team: REVIEWED }],
    ['the last round of the reviewer has ended without a result', { team: { ...REVIEWED, round: 2 } }],
    [
      "the reviewer has not judged the agent's newest commit",
      { rounds: [{}, APPROVED, { head: B }], team: { hasReviewer: true } },
    ],
    ['the agent has failed', { rounds: [{}, other('failed')] }],
    ['the agent has asked a question', { rounds: [{}, other('question')] }],
    [
      'the agent has asked a question',
      { rounds: [{ answers: [{ feedback: 1, answer: 'question', text: '?' }] }, APPROVED] },
    ],
    [
      'its newest commit is unfinished work of the agent',
      { rounds: [{}, other('failed', C), other('no_change')], later: {} },
    ],
    [
      'no agent has read the newest feedback (no round is left)',
      { team: { feedback: 1, reason: 'no round is left' }, feedback: { stored: 1, read: 0 } },
    ],
    ['no agent has read the newest feedback', { team: { feedback: null }, feedback: { stored: 1, read: 0 } }],
    ['it conflicts with its base branch', { hasConflict: true }],
    ['a warning in it needs your attention', { problems: ['Too large.'] }],
  ])('needs a person, because %s', (reason, given) => {
    const { readiness, body } = show(given);
    expect(readiness).toMatchObject({ state: 'blocked', reason });
    expect(body).toContain(`❌ **Not ready, because ${reason}.** `);
  });

  test.each<[string[], Case]>([
    [['checks_failed', 'ci_failed'], { rounds: [{ checks: [FAILED] }], ci: RED }],
    [['checks_unknown'], { rounds: [{ checks: [{ ...FAILED, status: 'could_not_run' }] }] }],
    [['ci_stalled'], { ci: { state: 'pending', notStarted: ['ci'], missing: ['ci/*'] } }],
    [['review_blocking'], { rounds: [{}, BLOCKING], team: REVIEWED }],
    [['round'], { rounds: [{}, other('failed', A)], team: REVIEWED }],
    [['conflict', 'warning'], { hasConflict: true, problems: ['Too large.'] }],
  ])('has the causes %j', (causes, given) => {
    expect(show(given).readiness).toMatchObject({ causes });
  });

  test.each<[Partial<LaterHead>, boolean]>([
    [{ isBaseMerge: true, checks: undefined }, false],
    [{ mergedInto: [B], checks: undefined }, false],
    [{ isBaseMerge: true, checks: [FAILED] }, true],
    [{ isBaseMerge: false, checks: undefined }, true],
  ])('after a push with %j, a ready pull request becomes a draft: %s', (later, isDraft) => {
    const { readiness, evidence } = show({ later });
    expect(isDraftWanted(readiness, evidence, false)).toBe(isDraft);
    expect(isDraftWanted(readiness, evidence, true)).toBe(true);
  });
});

describe('a row and its status', () => {
  test.each<[string, string, Case]>([
    ['**Passed:** `test`', 'success', {}],
    [
      '**Passed:** `test`<br>**Passed in CI:** `ci`',
      'success',
      { ci: { state: 'success', reported: ['ci'] } },
    ],
    [
      '**Passed:** `test`<br>**CI fails on the base too:** `ci`',
      'success',
      { ci: { state: 'success', reported: ['ci'], failingOnBase: ['ci'] } },
    ],
    ['**Passed:** `test`<br>CI is running', 'pending', { ci: { state: 'pending', reported: ['ci'] } }],
    [
      '**Passed:** `test`<br>**CI has not started:** `ci`',
      'pending',
      { ci: { state: 'pending', notStarted: ['ci'] } },
    ],
    ['**Passed:** `test`<br>**Failed in CI:** `ci`', 'failure', { ci: RED }],
    [
      '**Failed:** `test`<br>**Passed:** `lint`',
      'failure',
      { rounds: [{ checks: [{ ...PASSED, name: 'lint' }, FAILED] }] },
    ],
    [
      '**Not checked:** `test`, because no test has run<br>Add a test, or name the right command under `checks` in `.whoosh.yaml`',
      'pending',
      { rounds: [{ checks: [{ ...PASSED, has_no_tests: true }] }] },
    ],
    ['No results for this commit yet', 'pending', { later: { checks: undefined } }],
    [
      '**Not checked:** the agent has submitted no results for this commit',
      'failure',
      { rounds: [{ checks: [] }] },
    ],
  ])('the checks %s are %s', (text, state, given) => {
    const { row, status } = show(given);
    expect([row('Checks'), status('checks')?.state]).toEqual([text, state]);
  });

  test('a repository without checks passes only by its CI', () => {
    const rounds = [{ checks: [], hasChecks: false }];
    expect(show({ rounds }).status('checks')).toMatchObject({
      state: 'pending',
      description: expect.stringMatching(/^Not checked/) as string,
    });
    expect(show({ rounds, ci: { state: 'success', reported: ['ci'] } }).status('checks')?.state).toBe(
      'success',
    );
  });

  test.each<[string, string, Partial<proof.Proof> | undefined]>([
    ['**Fails before and passes now:** `adds`', 'success', {}],
    ['**Fails before and passes now:** `adds`', 'failure', { weakened: ['`a.test.ts` was deleted.'] }],
    ['**No proof:** the tests also pass without the change', 'failure', { verdict: 'passes_without' }],
    ['**No proof:** no test', 'failure', { verdict: 'no_test', kind: 'feature' }],
    [
      '**No new test:** it is unknown whether the old tests run the changed code',
      'pending',
      { verdict: 'no_test', kind: 'other' },
    ],
    [
      '**Unknown:** the tests could not decide<br>The base does not build',
      'pending',
      { verdict: 'unknown', note: 'The base does not build.' },
    ],
    ["**Unknown:** the agent's host has not looked for proof", 'pending', undefined],
    [
      '**Needs no proof:** only documentation changes',
      'success',
      { verdict: 'no_test', kind: 'documentation', is_kind_claimed: false },
    ],
    [
      "**A refactoring, which is only the agent's word**. The old tests pass",
      'success',
      { verdict: 'no_test', kind: 'refactoring' },
    ],
    ['**Needs no proof:** only tests change', 'success', { verdict: 'passes_without', kind: 'tests' }],
  ])('the proof %s is %s', (text, state, found) => {
    const { row, status } = show({ rounds: [{ proof: found && { ...PROVEN, ...found } }] });
    expect([row('Proof'), status('proof')?.state]).toEqual([text, state]);
  });

  test.each<[string, string, Case]>([
    ['**No blocking defect found** (`claude`)', 'success', { rounds: [{}, APPROVED], team: REVIEWED }],
    [
      '**Changes needed** (`claude`, 1 blocking finding)',
      'failure',
      {
        rounds: [{}, { ...BLOCKING, findings: [{ path: null, line: null, blocking: true, text: 'x' }] }],
        team: REVIEWED,
      },
    ],
    ['Waiting for the reviewer', 'pending', { team: { hasReviewer: true, isIdle: false } }],
    [
      'Waiting for the reviewer<br>**Earlier commit** aaaaaaaaaa: **No blocking defect found** (`claude`)',
      'pending',
      { rounds: [{}, APPROVED, { head: B }], team: { hasReviewer: true, isIdle: false } },
    ],
    [
      '**No review:** the reviewer could not finish',
      'failure',
      { rounds: [{}, other('failed', A)], team: REVIEWED },
    ],
    [
      '**No review:** the team size is limited to one',
      'success',
      { team: { noReviewReason: 'the team size is limited to one' } },
    ],
  ])('the review %s is %s', (text, state, given) => {
    const { row, status } = show(given);
    expect([row('Review'), status('review')?.state]).toEqual([text, state]);
  });

  test("proof and review pass on a merge of the base, and are about an earlier commit after a person's push", () => {
    const reviewed = { rounds: [{}, APPROVED], team: REVIEWED };
    const merged = show({ ...reviewed, later: { isBaseMerge: true } });
    const pushed = show({ ...reviewed, later: {} });
    const unchecked = show({ ...reviewed, later: { isBaseMerge: true, checks: undefined } });
    for (const name of ['proof', 'review'])
      expect([merged, pushed, unchecked].map(({ status }) => status(name)?.state)).toEqual([
        'success',
        'pending',
        'pending',
      ]);
    for (const name of ['Proof', 'Tests removed or weakened', 'Review'])
      expect(pushed.row(name)).toMatch(/^\*\*Earlier commit\*\* aaaaaaaaaa: /);
    expect(pushed.body).toMatch(/This text describes commit aaaaaaaaaa[^]*\| Commit cccccccccc /);
    expect(merged.body).toContain('only merges the base branch');
  });
});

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
