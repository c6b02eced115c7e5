import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type AgentProfile } from '@whoosh/agent-profiles';
import { findTestBubblewrap } from '@whoosh/testkit';
import { onTestFinished } from 'vitest';
import { DONE, type PlayOptions, playRound } from '../play-round.ts';
import { scriptedProfile } from '../start-host.ts';
import { type Step } from '../step.ts';
import { type TestGateway } from '../test-gateway.ts';

export const bubblewrap = await findTestBubblewrap();
const NOBODY = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;

/** The files, a process and a server of a user without root, who runs the host. */
export async function openMachine() {
  // The sandboxes of a container share /tmp.
  const home = mkdtempSync('/var/tmp/whoosh-user-');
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
    {
      launcher,
      afterResult,
      user = NOBODY,
      ...change
    }: Partial<AgentProfile> & Pick<PlayOptions, 'launcher' | 'afterResult' | 'user'> = {},
  ) => {
    const steps = turns.map((turn) => (typeof turn === 'string' ? { run: turn, says: DONE } : turn));
    const profile = scriptedProfile(steps, change);
    return playRound(gateway, [], {
      hasOwnProcess: true,
      user,
      launcher,
      afterResult,
      workFolder: join(home, 'data/work'),
      // A sandbox has the files that the command names.
      profile: {
        ...profile,
        command: [...profile.command, join(profile.command[1] ?? '', '../program.mjs')],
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

export const fetchScript = (port: number, how = "--noproxy '*'") =>
  `curl -fsSm 10 ${how} http://127.0.0.1:${port}/`;

/** A repository whose agent, install script and check each print the names of the attempts that succeed, and then `tried`. */
export function trying(attempts: Readonly<Record<string, string>>) {
  const lines = Object.entries(attempts).map(
    ([name, line]) => `if (${line}) >/dev/null 2>&1; then printf '${name} '; fi`,
  );
  return {
    files: {
      'try.sh': `${lines.join('\n')}\necho tried\n`,
      '.gitignore': 'installed\n',
      '.whoosh.yaml':
        'install: {run: sh try.sh > installed, key: [try.sh]}\nchecks: [sh try.sh, cat installed]\n',
    },
    turn: 'sh try.sh > agent.txt',
    reached: (gateway: TestGateway, { checks }: { checks: readonly { output?: string }[] }) =>
      [gateway.read(gateway.task.branch, 'agent.txt'), ...checks.map(({ output }) => output)].map((text) =>
        text?.trim(),
      ),
  };
}

/** What all three print when these attempts succeed. */
export const thrice = (names: readonly string[]) =>
  Array.from({ length: 3 }, () => [...names, 'tried'].join(' '));
