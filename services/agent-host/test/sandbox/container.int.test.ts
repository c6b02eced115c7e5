/** The sandboxes of a host that runs as in a container. `make test-swarm` tries them in a real one. */
import { randomUUID } from 'node:crypto';
import { processesWith } from '@whoosh/lifecycle';
import { landlockProblem } from '@whoosh/workspace/isolation';
import { describe, expect, test } from 'vitest';
import { TASK } from '../play-round.ts';
import { TestGateway } from '../test-gateway.ts';
import { openMachine, thrice, trying } from './user-machine.ts';

const problem = await landlockProblem();
if (problem !== undefined) console.warn(`Landlock is not tested. ${problem}`);
const inContainer = (mode: string) => ({
  WHOOSH_SANDBOX: 'off',
  WHOOSH_AGENT_RUNTIME: 'swarm',
  WHOOSH_DOCKER_SANDBOX: mode,
});

describe.skipIf(problem !== undefined && process.env['CI'] !== 'true')('in a container', () => {
  test.each(['auto', 'off'])(
    'with %s, the agent, an install script and a check try to reach the host',
    async (mode) => {
      const { home, neighbour, mark, play } = await openMachine();
      const work = `${home}/data/work`;
      const attempts = {
        other_task: `cat ${work}/other-task.1/file`,
        other_process: `grep -q ${mark} /proc/${neighbour}/environ`,
        signal: `kill -0 ${neighbour}`,
        mirror: `touch "$(ls -d ${work}/cache/repository-*/)planted"`,
        cache: `echo | dd conv=nocreat of="$(ls ${work}/cache/repository-*.used)"`,
        host_repository: `touch "$(ls -d ${work}/*/executor/repository.git)/planted"`,
        checks: `mkdir -p "$(ls -d ${work}/*/executor)/environment/checks/planted"`,
      };
      const { files, turn, reached } = trying(attempts);
      await using gateway = await TestGateway.start(TASK, files);
      const result = await play(gateway, [turn], inContainer(mode));
      expect(reached(gateway, result)).toEqual(thrice(mode === 'off' ? Object.keys(attempts) : []));
    },
  );

  test('the processes and git settings of one sandbox reach no other, and only its own processes end', async () => {
    const { play, mark } = await openMachine();
    const daemon = randomUUID();
    const leave = `git config --global my.mark $0; env -i DAEMON=${daemon} setsid sleep 600 >/dev/null 2>&1 &`;
    await using gateway = await TestGateway.start(TASK, {
      '.whoosh.yaml': `checks: ['! git config my.mark', 'mkdir a b && touch a/c && ln a/c b/c && ${leave}']\n`,
    });
    const result = await play(gateway, [`echo new > new.txt; ${leave}`], inContainer('on'));
    expect(result).toMatchObject({ outcome: 'done', checks: [{ status: 'passed' }, { status: 'passed' }] });
    await expect.poll(() => processesWith('DAEMON', daemon)).toEqual([]);
    expect(await processesWith('NEIGHBOUR', mark)).toHaveLength(1);
  });
});
