/** What a round does with what is known about the checks before they run. */
import { expect, test } from 'vitest';
import { playRound, TASK } from './play-round.ts';
import { TestGateway } from './test-gateway.ts';

const NOTE =
  'mirror.example is an internal address. To allow it, add its network to WHOOSH_AGENT_EGRESS_NETWORKS';
const scripts = { test: 'node --test', preinstall: `echo '${NOTE}'; exit 1` };
const REFUSED = {
  'package.json': JSON.stringify({ scripts, dependencies: { local: 'file:local' } }),
  'local/package.json': JSON.stringify({ name: 'local', version: '1.0.0' }),
  'a.test.js': "require('local/missing');\n",
};

test('the prompt says how to run single tests, and what the last change has shown', async () => {
  await using gateway = await TestGateway.start(TASK, {
    '.whoosh.yaml': 'checks: [make test]\n',
    Makefile: 'test:\n\t@true || node --test\n',
  });
  const check = { name: 'make test', exit_code: 1, output: '', known_failures: ['rounds up'] };
  gateway.checkHistory = { last: { checks: [{ ...check, status: 'failed_before' }], duration_ms: 40_000 } };
  const { prompts } = await playRound(gateway, ['echo hello > hello.txt']);
  expect(prompts[0]).toMatch(
    /Run no whole suite.*`node --test FILE`[^]*took 40 s[^]*these tests fail: rounds up/,
  );
});

test('no agent starts when only the operator can mend the install, and no CI can decide', async () => {
  await using gateway = await TestGateway.start(TASK, REFUSED);
  gateway.checkHistory = { last: null, has_ci: false };
  expect(await playRound(gateway, ['echo 1 > a.js'])).toMatchObject({
    outcome: 'failed',
    summary: expect.stringMatching(/^No agent was started.*An operator can add its network/) as string,
    checks: [{ cause: 'machine', is_network: true }],
    prompts: [],
  });
});

test('with CI, the agent starts, and the checks name the same cause', async () => {
  await using gateway = await TestGateway.start(TASK, REFUSED);
  gateway.checkHistory = { last: null, has_ci: true };
  expect(await playRound(gateway, ['echo 1 > a.js'])).toMatchObject({
    outcome: 'done',
    checks: [{ status: 'could_not_run', cause: 'machine', is_network: true }],
  });
});
