import { fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TestPulse } from '@whoosh/backbeat-sdk/testing';
import { connectBus } from '@whoosh/bus';
import { processesWith, type RunRequest } from '@whoosh/lifecycle';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { compiledProgram, INHERITED_VARIABLES, quietLog, startNats, until } from '@whoosh/testkit';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { DONE, TASK } from '../play-round.ts';
import { prepareHost, scriptedProfile } from '../start-host.ts';
import { type Step } from '../step.ts';
import { TestGateway } from '../test-gateway.ts';
import { bubblewrap } from './user-machine.ts';

const SPARE = compiledProgram(fileURLToPath(new URL('../../src/spare.ts', import.meta.url)));
const PROBE = fileURLToPath(new URL('./process-probe.ts', import.meta.url));
const PATIENT = { timeoutMs: 60_000 };

const servers = new AsyncDisposableStack();
let natsUrl: string;

beforeAll(async () => {
  natsUrl = servers.use(await startNats()).url;
  const options = { service: 'test', log: quietLog(), registry: newRegistry('test') };
  const bus = servers.use(await connectBus({ ...options, servers: natsUrl, profile: 'beat' }));
  await bus.ensureStreams(['BACKBEAT_BEATS', 'BACKBEAT_CLAIMS']);
  servers.use(new TestPulse({ connection: bus.connection, clusterId: 'c', tempoBpm: 60 })).start();
});
afterAll(() => servers.disposeAsync());

/** Starts a waiting host, and plays its orchestrator. */
function startSpare() {
  const child = fork(SPARE, { env: INHERITED_VARIABLES, execArgv: ['--import', PROBE], stdio: 'pipe' });
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => (output += String(chunk)));
  // Node reports no `close` after a disconnect.
  const closed = Promise.all([once(child, 'exit'), child.stdout && once(child.stdout, 'end')]).then(
    ([exit]) => exit,
  );
  const send = (request: RunRequest) => child.send(request);
  const lastOf = (msg: string) =>
    JSON.parse(output.split('\n').findLast((line) => line.includes(`"msg":"${msg}"`)) ?? 'null') as Record<
      string,
      unknown
    > | null;
  const begin = async (gateway: TestGateway, step: Step, env: Record<string, string> = {}) => {
    const scripted = scriptedProfile([step]);
    const program = join(scripted.command[1] ?? '', '../program.mjs');
    const host = await prepareHost(gateway, {
      profile: { ...scripted, command: [...scripted.command, program] },
      env: { WHOOSH_SANDBOX: 'on', WHOOSH_SANDBOX_PROGRAM: bubblewrap ?? '', ...env },
    });
    onTestFinished(() => host[Symbol.asyncDispose]());
    output = '';
    send({ type: 'run', variables: { CHORUS_BACKBEAT_NATS_URL: natsUrl, ...host.settings } });
    await until(() => lastOf('service started'), { ...PATIENT, describe: () => output });
    return host;
  };
  /** Returns `waiting`, or the reason why the process has ended. */
  const release = async () => {
    send({ type: 'release' });
    const ended = closed.then(() => lastOf('process ends')?.['reason'] ?? output);
    return await Promise.race([once(child, 'message').then(() => 'waiting'), ended]);
  };
  const submitted = (gateway: TestGateway) =>
    until(() => gateway.results[0] ?? gateway.runResults[0], { ...PATIENT, describe: () => output });
  return {
    child,
    closed,
    begin,
    release,
    submitted,
    async play(gateway: TestGateway, step: Step, env?: Record<string, string>) {
      const host = await begin(gateway, step, env);
      return { ...host, result: await submitted(gateway), end: await release() };
    },
    /** Returns the open timers and handles, and those of these texts that are in the memory. */
    async probe(texts: readonly string[]) {
      output = '';
      child.stdin?.write(`${JSON.stringify(texts.map((text) => Buffer.from(text).toString('hex')))}\n`);
      return await until(() => lastOf('probed'), { ...PATIENT, describe: () => output });
    },
  };
}

const run = (script: string): Step => ({ run: script, says: DONE });

describe.skipIf(bubblewrap === undefined)('a host with the sandbox', () => {
  test('serves a second round, and has kept nothing of the first one', async () => {
    const spare = startSpare();
    const [mark, joinToken] = [randomUUID(), randomUUID()];
    await using first = await TestGateway.start(
      { ...TASK, body: mark },
      { '.whoosh.yaml': 'checks: [ls]\n' },
    );
    first.expireToken();
    const leave = `echo 1 | tee ~/left /tmp/left "$TMPDIR/left" > first.txt; env > env.txt
      LEFT=${mark} setsid sleep 600 >/dev/null 2>&1 &`;
    const one = await spare.play(first, run(leave), { WHOOSH_AGENT_TOKEN: joinToken, CHORUS_PROJECT: mark });
    expect(one).toMatchObject({ result: { outcome: 'done' }, end: 'waiting' });
    expect(await processesWith('LEFT', mark)).toEqual([]);
    expect(readFileSync(`/proc/${spare.child.pid}/task/${spare.child.pid}/children`, 'utf8')).toBe('');
    // The name of the program shows that the search finds what is there.
    expect(await spare.probe([mark, joinToken, 'agent-token-renewed', SPARE])).toEqual({
      msg: 'probed',
      found: [SPARE],
      intervals: [],
      sockets: [],
    });

    await using second = await TestGateway.start(TASK);
    const look = `{ env | grep -v ^SCRIPT=; cat ${one.folder}/home/left ~/left /tmp/left "$TMPDIR/left"; } > seen.txt 2>/dev/null; true`;
    const requests = first.requests.length;
    const two = await spare.play(second, run(look), { WHOOSH_WORK_DIR: one.workFolder });
    expect(two).toMatchObject({ result: { outcome: 'done' }, end: 'waiting' });
    expect(readdirSync(join(one.folder, 'home'))).toContain('left');
    const seen = second.read(second.task.branch, 'seen.txt');
    expect(seen).toContain(`WHOOSH_RUN=${second.task.task_id}`);
    expect(seen).not.toMatch(new RegExp(`${mark}|${first.task.task_id}|^1$`, 'm'));
    expect(first.requests).toHaveLength(requests);

    spare.child.disconnect();
    expect(await spare.closed).toEqual([0, null]);
  });

  test('ends after the code of a fork', async () => {
    await using gateway = await TestGateway.start(TASK);
    const head = gateway.commit('theirs', { 'theirs.txt': '1\n' });
    gateway.git('update-ref', 'refs/pull/7/head', head);
    const pull = { head_commit: head, is_trusted: false };
    gateway.task = { ...gateway.task, request: { goal: 'suggestion', gesture: 'mention', by: 'dev', pull } };
    expect(await startSpare().play(gateway, run('echo 1 > new.txt'))).toMatchObject({
      result: { suggestion: { commit: head } },
      end: 'not_allowed',
    });
  });

  test.each([
    ['the checks of a pull request', 'setup', true, 'waiting'],
    ['the checks of a fork', 'setup', false, 'not_allowed'],
    ['an install, which can have secrets', 'install', undefined, 'not_allowed'],
  ] as const)('waits or ends after a run with %s', async (_name, kind, isTrusted, end) => {
    await using gateway = await TestGateway.start(TASK, { '.whoosh.yaml': 'checks: [ls]\n' });
    const commit = gateway.commit('theirs', { 'theirs.txt': '1\n' });
    gateway.git('update-ref', 'refs/pull/7/head', commit);
    const { repository, git } = gateway.task;
    const id = randomUUID();
    const pull = { number: 7, is_trusted: isTrusted === true };
    const head =
      isTrusted === undefined ? undefined : { commit, branch: 'theirs', base_branch: 'main', pull };
    gateway.run = { id, kind, repository, git: git!, task_id: null, key: null, needs_archive: false, head };
    expect(await startSpare().play(gateway, run('true'), { WHOOSH_AGENT_RUN_ID: id })).toMatchObject({
      result: { outcome: kind === 'install' ? 'outdated' : 'passed' },
      end,
    });
  });

  test.each([
    ['a round that has failed', { says: '', fails: 'broken' }, {}, 'failed'],
    ['a round without the sandbox', run('echo 1 > new.txt'), { WHOOSH_SANDBOX: 'off' }, 'done'],
  ])('ends after %s', async (_name, step, env, outcome) => {
    await using gateway = await TestGateway.start(TASK);
    expect(await startSpare().play(gateway, step, env)).toMatchObject({
      result: { outcome },
      end: 'not_allowed',
    });
  });

  test('ends when it is stopped during a round', async () => {
    const spare = startSpare();
    await using gateway = await TestGateway.start(TASK);
    const host = await spare.begin(gateway, { says: DONE, hangs: true });
    await until(() => host.prompts().length > 0, PATIENT);
    expect(await spare.release()).toBe('not_allowed');
  });

  test('finishes its round without its orchestrator, and ends with the stop of the next one', async () => {
    const spare = startSpare();
    await using gateway = await TestGateway.start(TASK);
    await spare.begin(gateway, run('echo 1 > new.txt'));
    spare.child.disconnect();
    expect(await spare.submitted(gateway)).toMatchObject({ outcome: 'done' });
    spare.child.kill('SIGTERM');
    expect(await spare.closed).toEqual([0, null]);
  });
});
