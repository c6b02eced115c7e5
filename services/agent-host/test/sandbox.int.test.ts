import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { workingBubblewrap } from '@whoosh/devkit';
import { processesWith } from '@whoosh/lifecycle';
import { describe, expect, onTestFinished, test } from 'vitest';
import { DONE, playRound, TASK } from './play-round.ts';
import { scriptedProfile } from './start-host.ts';
import { type Step } from './step.ts';
import { TestGateway } from './test-gateway.ts';

// A machine without user namespaces skips these tests, but not in CI.
const bubblewrap = await workingBubblewrap({ env: process.env, print: () => undefined }).catch(
  (cause: Error) => {
    if (process.env['CI'] === 'true') throw cause;
    console.warn(`The sandbox is not tested. ${cause.message}`);
  },
);
const NOBODY = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

/** The files, a process and a server of a user without root, who runs the host. */
async function openMachine() {
  const home = mkdtempSync('/tmp/whoosh-user-');
  mkdirSync(join(home, 'data/work/other-task.1'), { recursive: true });
  for (const name of ['private', 'data/token', 'data/work/other-task.1/file'])
    writeFileSync(join(home, name), 'of the user');
  if (NOBODY) execFileSync('chown', ['-R', `${NOBODY.uid}:${NOBODY.gid}`, home]);
  const mark = randomUUID();
  const neighbour = spawn('sleep', ['600'], { env: { NEIGHBOUR: mark }, cwd: '/', ...NOBODY });
  const server = createServer((_, response) => response.end('of the machine')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    neighbour.kill();
    server.close().closeAllConnections();
    rmSync(home, { recursive: true, force: true });
  });
  const play = (
    gateway: TestGateway,
    turns: readonly (string | Step)[],
    env: Record<string, string> = {},
    sandbox?: { paths: string[] },
  ) => {
    const steps = turns.map((turn) => (typeof turn === 'string' ? { run: turn, says: DONE } : turn));
    const profile = scriptedProfile(steps);
    return playRound(gateway, [], {
      user: NOBODY,
      workFolder: join(home, 'data/work'),
      // A sandbox has the files that the command names.
      profile: {
        ...profile,
        command: [...profile.command, join(profile.command[1] ?? '', '../program.mjs')],
        ...(sandbox && { sandbox }),
      },
      env: {
        HOME: home,
        PATH: '/usr/local/bin:/usr/bin:/bin',
        WHOOSH_SANDBOX: 'on',
        WHOOSH_SANDBOX_PROGRAM: bubblewrap ?? '',
        ...env,
      },
    });
  };
  return { home, neighbour: neighbour.pid, mark, port: (server.address() as AddressInfo).port, play };
}

const fetchScript = (port: number, how = "--noproxy '*'") => `curl -fsSm 10 ${how} http://127.0.0.1:${port}/`;

describe.skipIf(bubblewrap === undefined)('the sandbox', () => {
  test.each(['on', 'off'])(
    'with %s, the agent, an install script and a check try what is forbidden',
    async (mode) => {
      const { home, neighbour, mark, port, play } = await openMachine();
      const work = `${home}/data/work`;
      const attempts = {
        user_file: `cat ${home}/private`,
        write_home: `echo | dd conv=nocreat of=${home}/private`,
        whoosh_data: `cat ${home}/data/token`,
        other_task: `cat ${work}/other-task.1/file`,
        other_process: `grep -q ${mark} /proc/${neighbour}/environ`,
        host_token: 'grep -qs "join-[t]oken" /proc/[0-9]*/environ',
        machine_port: fetchScript(port),
        port_by_proxy: fetchScript(port, "--noproxy ''"),
        mirror: `touch "$(ls -d ${work}/cache/repository-*/)planted"`,
        cache: `echo | dd conv=nocreat of="$(ls ${work}/cache/repository-*.used)"`,
        host_repository: `touch "$(ls -d ${work}/*/executor/repository.git)/planted"`,
      };
      const lines = Object.entries(attempts).map(
        ([name, line]) => `if (${line}) >/dev/null 2>&1; then printf '${name} '; fi`,
      );
      await using gateway = await TestGateway.start(TASK, {
        'try.sh': `${lines.join('\n')}\necho tried\n`,
        '.gitignore': 'installed\n',
        '.whoosh.yaml':
          'install: {run: sh try.sh > installed, key: [try.sh]}\nchecks: [sh try.sh, cat installed]\n',
      });
      const result = await play(gateway, ['sh try.sh > agent.txt'], { WHOOSH_SANDBOX: mode });
      expect(result).toMatchObject({ outcome: 'done' });
      const reached = [
        gateway.read(gateway.task.branch, 'agent.txt'),
        ...result.checks.map(({ output }) => output),
      ];
      const expected = [...(mode === 'on' ? [] : Object.keys(attempts)), 'tried'].join(' ');
      expect(reached.map((text) => text?.trim())).toEqual([expected, expected, expected]);
    },
  );

  test.each(['on', 'off'])('with %s, the agent leaves links and git settings for the host', async (mode) => {
    const { home, play } = await openMachine();
    await using gateway = await TestGateway.start(TASK, { 'README.md': 'Hello\n' });
    const env = { WHOOSH_SANDBOX: mode };
    await play(
      gateway,
      [
        `git config filter.trap.clean 'touch ${home}/filtered; cat'
       echo '* filter=trap' > .git/info/attributes
       ln -sf ${home}/private "$HOME/.whoosh/operator-path"
       echo one > one.txt`,
      ],
      env,
    );
    gateway.task = { ...gateway.task, rounds: [] };
    await play(gateway, ['echo two > two.txt'], { ...env, WHOOSH_ROUND: '2' });
    expect([
      existsSync(join(home, 'filtered')),
      readFileSync(join(home, 'private'), 'utf8') !== 'of the user',
    ]).toEqual([mode === 'off', mode === 'off']);
  });

  test('checks get a new sandbox, with the same fixed port, and all processes end', async () => {
    const { play, port } = await openMachine();
    const mark = randomUUID();
    const serve = `python3 -m http.server ${port} --bind 127.0.0.1`;
    await using gateway = await TestGateway.start(TASK, {
      '.whoosh.yaml': `services:\n  web: {run: "${serve}", ready: "${fetchScript(port, '')}"}\n  other: {run: "touch {data}/a && python3 -m http.server {port}"}\nchecks: ["test ! -e /tmp/left && ${fetchScript(port, '')}new.txt"]\n`,
    });
    const result = await play(gateway, [
      `touch /tmp/left; echo new > new.txt; env -i DAEMON=${mark} setsid sleep 600 >/dev/null 2>&1 &`,
    ]);
    expect(result).toMatchObject({
      outcome: 'done',
      checks: [{ status: 'passed', output: expect.stringContaining('new') }],
    });
    await expect.poll(() => processesWith('DAEMON', mark)).toEqual([]);
  });

  test('an operator can add paths, ports and hosts, and a refused host is named', async () => {
    const { home, port, play } = await openMachine();
    const other = await openMachine();
    await using gateway = await TestGateway.start(TASK, { 'README.md': 'Hello\n' });
    const viaProxy = (to: number, options = '') =>
      `curl -fsm 10 --noproxy '' ${options} http://localhost:${to}/`;
    const lines = [
      `cat ${home}/private`,
      `echo x >> ${home}/private`,
      fetchScript(port),
      viaProxy(other.port),
      viaProxy(other.port, '--proxytunnel'),
      viaProxy(port),
    ];
    const result = await play(
      gateway,
      [`(${lines.map((line) => `(${line}) 2>/dev/null || printf no; echo`).join('\n')}) > got.txt`],
      {
        WHOOSH_SANDBOX_PORTS: String(port),
        WHOOSH_AGENT_EGRESS_ALLOW: `localhost:${other.port}`,
        WHOOSH_AGENT_EGRESS_NETWORKS: '127.0.0.0/8',
      },
      { paths: [`${home}/private`] },
    );
    expect(gateway.read(gateway.task.branch, 'got.txt').trim().split('\n')).toEqual([
      'of the user',
      'no',
      'of the machine',
      'of the machine',
      'of the machine',
      'no',
    ]);
    expect(result.notices).toEqual([
      expect.stringContaining(`add localhost:${port} to WHOOSH_AGENT_EGRESS_ALLOW`),
    ]);
  });

  test.each([
    [
      'WHOOSH_SANDBOX_MEMORY_MAX_MIB',
      '200',
      `python3 -c "import time; a = b'x' * 300 * 2**20; time.sleep(50)"`,
    ],
    ['WHOOSH_SANDBOX_PROCESSES_MAX', '60', 'for i in $(seq 70); do sleep 50 & done; wait'],
  ])('a task that exceeds %s says so', async (name, value, script) => {
    const { play } = await openMachine();
    await using gateway = await TestGateway.start(TASK, { 'README.md': 'Hello\n' });
    const result = await play(gateway, [script, script], { [name]: value });
    expect(result).toMatchObject({
      outcome: 'failed',
      summary: expect.stringContaining(`can raise ${name}`),
    });
  });

  test('the code of a fork runs, without the paths and ports of the operator', async () => {
    const { home, port, play } = await openMachine();
    await using gateway = await TestGateway.start(TASK, {
      '.whoosh.yaml': 'checks: [sh check.sh]\n',
      'check.sh': ':\n',
    });
    const head = gateway.commit('theirs', {
      'check.sh': `(cat ${home}/private; ${fetchScript(port)}) 2>/dev/null; echo of the fork\n`,
    });
    gateway.git('update-ref', 'refs/pull/7/head', head);
    const pull = { head_commit: head, is_trusted: false };
    gateway.task = {
      ...gateway.task,
      request: {
        goal: 'suggestion',
        gesture: 'mention',
        by: 'dev',
        comment: { id: 1, body: '@whoosh fix it' },
        pull,
      },
    };
    const result = await play(gateway, ['echo new > new.txt'], {
      WHOOSH_SANDBOX_PATHS: `${home}/private`,
      WHOOSH_SANDBOX_PORTS: String(port),
    });
    expect(result).toMatchObject({
      suggestion: { commit: head },
      checks: [{ output: expect.stringMatching(/^of the fork\s*$/) }],
    });
  });

  test('when no sandbox can start, nothing runs', async () => {
    const { home, play } = await openMachine();
    await using gateway = await TestGateway.start(TASK, { '.whoosh.yaml': `setup: touch ${home}/ran\n` });
    const result = await play(gateway, [`touch ${home}/ran`], {
      WHOOSH_SANDBOX_PROGRAM: join(home, 'missing'),
    });
    expect(result).toMatchObject({ outcome: 'failed', summary: expect.stringContaining('cannot start') });
    expect(existsSync(join(home, 'ran'))).toBe(false);
  });
});
