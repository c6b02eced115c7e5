import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { processesWith } from '@whoosh/lifecycle';
import { describe, expect, test } from 'vitest';
import { TASK } from '../play-round.ts';
import { TestGateway } from '../test-gateway.ts';
import { bubblewrap, fetchScript, openMachine, thrice, trying } from './user-machine.ts';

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
      const { files, turn, reached } = trying(attempts);
      await using gateway = await TestGateway.start(TASK, files);
      const result = await play(gateway, [turn], { WHOOSH_SANDBOX: mode });
      expect(result).toMatchObject({ outcome: 'done' });
      expect(reached(gateway, result)).toEqual(thrice(mode === 'on' ? [] : Object.keys(attempts)));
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
      { sandbox: { paths: [`${home}/private`] } },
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
      notices: [expect.stringContaining('WHOOSH_SANDBOX_PATHS')],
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
