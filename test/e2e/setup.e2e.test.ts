/** A setup by an agent in a whole WHOOSH: a real Gitea, the sandbox, and a script as the agent. */
import { findTestBubblewrap, GiteaPerson, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { runCommand } from '../main-workflow/run-command.ts';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT, UserRepository } from '../main-workflow/user-repository.ts';

const WAIT = { timeoutMs: 120_000, everyMs: 500 };
const RULES = '# Our rules\nmerge: approved\n';
const testOf = (name: string, condition: string) =>
  `require("node:test")("${name}", () => require("node:assert")(${condition}));\n`;

/** It gets one step further with each refusal. The brackets keep a pattern from finding itself in the prompt. */
const AGENT = String.raw`
write() { printf '${RULES}%s\n' "$1" > .whoosh.yaml; }
echo changed > fee.js
if grep -q 'Run [a]ll of them' "$1"; then write 'setup: mkdir data
checks: [node --test]'
elif grep -q 'without [r]unning the test files' "$1"; then write 'setup: mkdir data
checks: [node --test old.test.js]'
elif grep -q 'No check reports a [p]assed' "$1"; then write 'checks: [cat report.tap]'
elif grep -q '[E]NOENT' "$1"; then write 'checks: ["true"]'
fi`;

test.runIf(await findTestBubblewrap())(
  'an agent corrects its refused setup, and the merge makes a draft ready with its proof',
  async () => {
    await using whoosh = await startWhoosh({
      inOneProcess: true,
      env: { ...SCRIPT_AGENT, WHOOSH_SANDBOX: 'on' },
    });
    const repository = await UserRepository.create(whoosh, 'shop', {
      '.whoosh.yaml': `${RULES}checks: [node --test]\n`,
      '.gitignore': 'data\n',
      'fee.js': 'require("node:fs").writeFileSync("data/fee", "");\nexports.fee = 5;\n',
      'old.test.js': testOf('has a fee', 'require("./fee.js").fee > 0'),
      'other.test.js': testOf('is cheap', 'require("./fee.js").fee < 9'),
      'report.tap': 'TAP version 13\nok 1 - has a fee\n1..1\n',
    });
    await repository.watch();
    const comment = (number: number, body: string) =>
      repository.api('POST', `/issues/${number}/comments`, { body });
    const hear = (number: number, pattern: RegExp) =>
      until(
        async () =>
          (await whoosh.gitea.comments('dev/shop', number))
            .map(({ body }) => pattern.exec(body))
            .find(Boolean),
        WAIT,
      );
    const readyWith = (issue: number, text: string) =>
      until(async () => {
        const pull = await repository.pullOf(issue);
        return !pull.draft && pull.body.includes(text) && pull;
      }, WAIT);
    const askAgain = async () => (await runCommand(whoosh, ['repos', 'setup', 'dev/shop', '--agent'])).out;

    const fix = await repository.order(
      `sed -i s/5/3/ fee.js; echo '${testOf('costs 3', 'require("./fee.js").fee === 3')}' > new.test.js`,
      'Fix the fee',
    );
    const draft = await repository.pullOf(fix);
    expect([draft.draft, draft.body]).toEqual([true, expect.stringContaining('`@whoosh setup`')]);

    await comment(draft.number, `@whoosh setup\n\n\`\`\`sh${AGENT}\n\`\`\``);
    const issue = Number((await hear(draft.number, /Setup started.*#(\d+)/))[1]);
    const { number, body } = await readyWith(issue, 'mkdir data');
    expect(body).toMatch(
      /`node --test` is removed.*only 1 of 2 tests and 1 of 2 test files.*still do not run:\s+```text\nother.test.js/s,
    );
    expect(await repository.api('GET', `/pulls/${number}/files`)).toMatchObject([
      { filename: '.whoosh.yaml' },
    ]);
    expect(await askAgain()).toContain(`#${number} already proposes`);
    expect((await runCommand(whoosh, ['repos'])).out).toContain('not set up');

    await comment(number, '@whoosh Run all of them.');
    await readyWith(issue, '2 of 2 test files');
    await repository.api('POST', `/pulls/${number}/reviews`, { event: 'APPROVED' });
    await hear(number, /a person must merge it/);

    const { gitea: url, tokens } = whoosh.run.file();
    await new GiteaPerson(url, { authorization: `token ${tokens.gitea}` }).merge('dev/shop', number);
    expect((await readyWith(fix, 'passes now:** `costs 3`')).head.sha).toBe(draft.head.sha);
    expect((await runCommand(whoosh, ['repos', 'setup', 'dev/shop', '--last'])).code).toBe(0);
    expect(await askAgain()).toContain('set up already');
  },
  400_000,
);
