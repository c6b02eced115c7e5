/** A host that is root, as in a container with the cache of its node. `make test-compose` has real ones. */
import { spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { chmodSync, globSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { processesWith } from '@whoosh/lifecycle';
import { canManageUsers } from '@whoosh/lifecycle/container-host';
import { describe, expect, test } from 'vitest';
import { TASK } from '../play-round.ts';
import { TestGateway } from '../test-gateway.ts';
import { openMachine, thrice, trying } from './user-machine.ts';

/** The checkout of WHOOSH can lie below /tmp, so it is mounted again. */
const OWN_TMP = `cd "$0"; mount -t tmpfs tmpfs /tmp; mount -t tmpfs tmpfs /dev/shm
mkdir -p "$0"; mount --no-canonicalize --rbind . "$0"; cd /; exec "$@"`;
/** The host kills by user, and changes the owners in /tmp. As in a container, it must see no other process or file of the machine. */
const launcher = [
  'unshare',
  '--pid',
  '--kill-child',
  '--mount-proc',
  'sh',
  '-ec',
  OWN_TMP,
  join(import.meta.dirname, '../../../..'),
];
const works = canManageUsers() && spawnSync('unshare', [...launcher.slice(1), 'true']).status === 0;
if (!works) console.warn('Sandboxes with other users are not tested. That needs root, and namespaces.');

async function openNode(abiMax: string, mode = 'auto') {
  const machine = await openMachine();
  const cache = `${machine.home}/cache`;
  chmodSync(machine.home, 0o755);
  mkdirSync(cache);
  const env = {
    WHOOSH_SANDBOX: 'off',
    WHOOSH_AGENT_RUNTIME: 'compose',
    WHOOSH_DOCKER_SANDBOX: mode,
    WHOOSH_DOCKER_LANDLOCK_ABI_MAX: abiMax,
    WHOOSH_NODE_CACHE_DIR: cache,
  };
  const play = (gateway: TestGateway, turn: string, afterResult?: () => Promise<unknown>) =>
    machine.play(gateway, [turn], env, { user: { uid: 0, gid: 0 }, launcher, afterResult });
  return { ...machine, cache, play };
}

describe.skipIf(!works)('with other users', () => {
  test.each(['99', '2', '0'])(
    'and at most ABI %s, no program reaches the host or the cache, which gets the install',
    async (abiMax) => {
      const { home, cache, play } = await openNode(abiMax);
      const { files, turn, reached } = trying({
        root: 'test "$(id -u)" = 0',
        host_variables: 'for p in /proc/[0-9]*; do cat $p/environ; done | grep -q WHOOSH_NODE_CACHE_DIR',
        read_installs: `cat ${cache}/private/install-*.used`,
        write_installs: `touch ${cache}/private/planted`,
        write_cache: `touch ${cache}/planted`,
        write_work: `touch ${home}/data/work/planted`,
        truncate: `python3 -c 'import glob, os; os.truncate(glob.glob("${home}/data/work/cache/*.used")[0], 0)'`,
        host_repository: `touch "$(ls -d ${home}/data/work/*/executor/repository.git)/planted"`,
      });
      await using gateway = await TestGateway.start(TASK, files);
      expect(reached(gateway, await play(gateway, turn))).toEqual(thrice([]));
      expect(globSync('*/install-*/manifest.json', { cwd: cache })).toHaveLength(1);
      expect(globSync('data/work/cache/install-*', { cwd: home })).toEqual([]);
    },
  );

  test('below ABI 6, sandboxes cannot signal each other, hand on /tmp, and leave no process', async () => {
    const { play, cache } = await openNode('2', 'on');
    const daemon = randomUUID();
    const file = '/tmp/daemon.pid';
    const leave = `env -i DAEMON=${daemon} setsid sleep 600 >/dev/null 2>&1 & echo $! > ${file}`;
    await using gateway = await TestGateway.start(TASK, {
      '.whoosh.yaml': `checks: ['test -d /proc/$(cat ${file}) && ! kill -0 $(cat ${file}) && ! kill -0 1', '${leave}']\n`,
    });
    const result = await play(gateway, `echo new > new.txt; ${leave}`, async () => {
      await expect.poll(() => processesWith('DAEMON', daemon), { timeout: 20_000 }).toEqual([]);
      // The host and its launcher have survived.
      expect(await processesWith('WHOOSH_NODE_CACHE_DIR', cache)).toHaveLength(2);
    });
    expect(result).toMatchObject({ outcome: 'done', checks: [{ status: 'passed' }, { status: 'passed' }] });
  });

  test('WHOOSH_DOCKER_SANDBOX=on refuses a node without Landlock', async () => {
    const { play } = await openNode('1', 'on');
    await using gateway = await TestGateway.start(TASK, {});
    expect(await play(gateway, 'echo new > new.txt')).toMatchObject({
      outcome: 'failed',
      summary: expect.stringContaining('Linux 5.19') as string,
    });
  });
});
