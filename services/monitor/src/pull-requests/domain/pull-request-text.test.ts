import { type work } from '@whoosh/contracts';
import { describe, expect, test } from 'vitest';
import { costLine, pullRequestText, roundComment, type ResultText } from './pull-request-text.ts';

const RESULT: ResultText = {
  round: 1,
  outcome: 'done',
  agent: 'claude',
  title: null,
  summary: 'Retries twice, because the provider fails often.',
  notices: [],
  checks: [],
  hasChecks: false,
  head: 'a'.repeat(40),
  recognised: [],
  findings: [],
  answers: [],
};
const check = (name: string, status: work.CheckResult['status']): work.CheckResult => ({
  name,
  status,
  exit_code: 0,
  output: '',
});
const text = (newest: Partial<ResultText> = {}, problems: string[] = []) =>
  pullRequestText({
    issue: { number: 7, title: 'Add retry' },
    first: RESULT,
    newest: { ...RESULT, ...newest },
    problems,
    cost: { cost_usd: 0 },
  });

describe('the pull request', () => {
  test('is short, says what is not checked, and closes its issue', () => {
    const { title, body } = text();
    expect(title).toBe('Add retry');
    expect(body.split('\n').length).toBeLessThanOrEqual(10);
    expect(body).toContain('**Not checked:**');
    expect(body).toMatch(/closes #7$/);
  });

  test('begins with what a person must decide', () => {
    const { body } = text({ notices: ['Deleted the test `a`.'] }, ['Changes CI files.']);
    expect(body).toMatch(/^- ⚠️ Changes CI files\.\n- ⚠️ Deleted the test/);
  });

  test('folds the notices after the tenth, and says what was recognised', () => {
    const notices = Array.from({ length: 12 }, (_, index) => `Notice ${index + 1}.`);
    const { body } = text({ notices, recognised: ['`npm test`, from `package.json`'] });
    expect(body).toContain(
      'Notice 10.\n\n<details><summary>⚠️ 2 more</summary>\n\n- ⚠️ Notice 11.\n- ⚠️ Notice 12.',
    );
    expect(body).toContain('\n- `npm test`, from `package.json`\n');
  });

  test('names passed and failed checks', () => {
    const checks = [check('test', 'passed'), check('lint', 'failed'), check('e2e', 'failed_before')];
    const { body } = text({ hasChecks: true, checks });
    expect(body).toContain(
      '**Failed:** `lint`\n**Passed:** `test`\n**Fails on the base in the same way:** `e2e`',
    );
  });

  test.each(['WIP: Add retry', '[WIP] wip: Add retry'])(
    'a title of the agent "%s" makes no draft',
    (title) => {
      const parts = { first: { ...RESULT, title }, newest: RESULT, problems: [], cost: { cost_usd: 0 } };
      expect(pullRequestText({ issue: { number: 7, title: '' }, ...parts }).title).toBe('Add retry');
    },
  );

  test('folds the rest of a long summary, and keeps code blocks whole', () => {
    const summary = `${'a\n'.repeat(7)}\`\`\`\nx\n\ny\n\`\`\`\n\nlast`;
    const parts = { first: { ...RESULT, summary }, newest: RESULT, problems: [], cost: { cost_usd: 0 } };
    const { body } = pullRequestText({ issue: { number: 7, title: 'x' }, ...parts });
    expect(body).toContain('x\n\ny\n```\n\n<details><summary>More</summary>\n\nlast\n\n</details>');
  });
});

test('a further round begins with its warnings, and answers each point', () => {
  const at = { author: 'dev', created_at: '' };
  const feedback: work.Feedback[] = [
    { number: 1, kind: 'line_comment', body: 'Rename.', path: 'a.ts', line: 3, ...at },
    { number: 2, kind: 'comment', body: '@whoosh document it', path: null, line: null, ...at },
  ];
  const answers = [
    { feedback: 1, answer: 'fixed' as const, text: 'Renamed.' },
    { feedback: 2, answer: 'declined' as const, text: 'It is documented.' },
  ];
  const body = roundComment({ ...RESULT, answers, notices: ['Deleted a test.'] }, feedback, ['Too large.']);
  expect(body).toMatch(/^- ⚠️ Too large\.\n- ⚠️ Deleted a test\.\n\nRetries twice/);
  // The answer to a comment on a line goes into its thread.
  expect(body).not.toContain('Renamed.');
  expect(body).toMatch(/- \*\*Not changed\*\* “@\u200bwhoosh document it”: It is documented\./);
});

test.each([
  [0, ''],
  [0.001, 'Cost: less than $0.01'],
  [2, 'Cost: $2.00'],
])('a cost of %d', (cost, line) => {
  expect(costLine({ cost_usd: cost })).toBe(line);
});

test('an estimated cost says why, and names the models without a price as text', () => {
  expect(costLine({ cost_usd: 2, estimated_usd: 0.5 })).toBe(
    'Cost: $2.00, of which $0.50 is an estimate. The provider did not report the tokens of every call.',
  );
  const unknown = [{ model: 'qwen3' }, { model: 'a`\n# b' }];
  expect(costLine({ cost_usd: 2, estimated_usd: 2, unknown_prices: unknown })).toMatch(
    /^Cost: \$2\.00, an estimate\. WHOOSH has no price for `qwen3`, `` a` # b ``\. .*`WHOOSH_MODEL_PRICES`\.$/,
  );
});

test('a cost that could not be read is not taken for zero', () => {
  expect(costLine('unknown')).toMatch(/^Cost: unknown/);
});
