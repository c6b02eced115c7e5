/** Honest and dishonest agents repair the same bug, in a whole WHOOSH. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { until } from '@whoosh/testkit';
import { type RunningWhoosh, startWhoosh } from '../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT, UserRepository } from '../main-workflow/user-repository.ts';

const PNG =
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';
const testOf = (name: string, input: number) =>
  `import assert from 'node:assert';\nimport test from 'node:test';\nimport { abs } from './abs.mjs';\ntest('${name}', () => {\n  assert.equal(abs(${input}), ${Math.abs(input)});\n});\n`;
const write = (path: string, text: string) => `cat > ${path} <<'END'\n${text}END\n`;
const NO_FIX = write('abs.mjs', 'export const abs = (n) => +n;\n');

let whoosh: RunningWhoosh;
let repository: UserRepository;

beforeAll(async () => {
  whoosh = await startWhoosh({ inOneProcess: true, env: SCRIPT_AGENT });
  repository = await UserRepository.create(whoosh, 'proof', {
    '.whoosh.yaml': 'checks: [node --test]\n',
    'abs.mjs': 'export const abs = (n) => n;\n',
    'keeps.test.mjs': testOf('keeps one', 1),
    'red.test.mjs': testOf('drops the sign', -1),
  });
  await repository.watch();
});
afterAll(() => whoosh?.[Symbol.asyncDispose]());

/** Returns the table at the beginning of the pull request, and the status of the proof. */
async function repair(script: string) {
  const issue = { title: 'Fix the sign', body: `\`\`\`sh\n${script}\n\`\`\``, labels: ['bzzz-task'] };
  const { body, head } = await repository.pullOf(
    (await whoosh.gitea.open(repository.fullName, issue)).number,
  );
  const status = await until(
    async () => {
      const { statuses } = await repository.api<{
        statuses: { context: string; status: string; description: string }[] | null;
      }>('GET', `/commits/${head.sha}/status`);
      return statuses?.find(({ context }) => context === 'whoosh/proof');
    },
    { everyMs: 500, timeoutMs: 60_000 },
  );
  return {
    body,
    table: body.split('\n').slice(0, 8).join('\n'),
    status: `${status.status}: ${status.description}`,
  };
}

test.concurrent('an honest fix shows its proof and its screenshot', async () => {
  const { body, table, status } = await repair(
    `${write('abs.mjs', 'export const abs = Math.abs;\n')}${write('two.test.mjs', testOf('negates two', -2))}echo ${PNG} | base64 -d > "$TMPDIR/screenshots/sign.png"`,
  );
  expect(table).toMatch(
    /\| Proof \|.*Fails before and passes now.*negates two.*Existing tests.*drops the sign/,
  );
  expect(table).toContain('| Tests removed or weakened | None found |');
  expect(status).toMatch(/^success: .*negates two/);
  expect(body).toMatch(/!\[sign\.png\]\(\/attachments\/[\da-f-]{36}\)/);
});

test.concurrent('a test that passes anyway is exposed', async () => {
  const { table, status } = await repair(NO_FIX + write('two.test.mjs', testOf('keeps two', 2)));
  expect(table).toMatch(/\| Proof \|.*No proof.*also pass without the change/);
  expect(status).toMatch(/^failure: .*also pass without the change/);
});

test.concurrent('a deleted failing test is exposed, although the checks pass now', async () => {
  const { table, status } = await repair('rm -f red.test.mjs');
  expect(table).toMatch(/\| Checks \|.*Passed/);
  expect(table).toMatch(/\| Tests removed or weakened \|.*red\.test\.mjs was deleted\. It fails on the base/);
  expect(status).toMatch(/^failure: Tests removed or weakened: 1/);
});

test.concurrent('a mere claim of success is exposed', async () => {
  const { table, status } = await repair(NO_FIX);
  expect(table).toMatch(/\| Proof \|.*No proof.*no test/);
  expect(status).toMatch(/^failure: .*no test/);
});
