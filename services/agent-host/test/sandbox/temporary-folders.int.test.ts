import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { until } from '@whoosh/testkit';
import { landlockProblem } from '@whoosh/workspace/isolation';
import { expect, test } from 'vitest';
import { TASK } from '../play-round.ts';
import { TestGateway } from '../test-gateway.ts';
import { bubblewrap, openMachine } from './user-machine.ts';

const OPEN_SOCKET = `import os, socket
folder = os.path.realpath(os.environ['TMPDIR'])
socket.socket(socket.AF_UNIX).bind(folder + '/' + 'x' * 46)
print(folder)`;
const OFF = { WHOOSH_SANDBOX: 'off' };
const MODES = [
  { name: 'no sandbox', env: OFF, works: true },
  { name: 'bubblewrap', env: {}, works: bubblewrap !== undefined },
  {
    name: 'Landlock',
    env: { ...OFF, WHOOSH_AGENT_RUNTIME: 'swarm' },
    works: (await landlockProblem()) === undefined,
  },
];

test.each(MODES.filter(({ works }) => works || process.env['CI'] === 'true'))(
  'with $name, the agent, the install and a check each open a socket in a TMPDIR of their own, which is deleted',
  async ({ env }) => {
    const { play } = await openMachine();
    await using gateway = await TestGateway.start(TASK, {
      'open.py': OPEN_SOCKET,
      '.gitignore': 'installed\n',
      '.whoosh.yaml':
        'install: {run: python3 open.py > installed, key: [open.py]}\nchecks: [python3 open.py]\n',
    });
    const folders = () => gateway.read(gateway.task.branch, 'folders.txt')?.trim().split('\n') ?? [];
    const afterResult = () => until(() => folders().every((folder) => !existsSync(dirname(folder))));
    const result = await play(gateway, ['python3 open.py | cat - installed > folders.txt'], env, {
      afterResult,
    });
    expect(result.checks).toMatchObject([{ status: 'passed', output: '~/tmp\n' }]);
    expect(new Set(folders()).size).toBe(2);
  },
);
