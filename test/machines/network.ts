/**
 * A switch that connects machines on this computer. It has a network namespace of its own, so the firewall of this computer does not matter.
 * It vanishes with its process, and all links with it.
 */
import { execFile } from 'node:child_process';
import { readlink } from 'node:fs/promises';
import { promisify } from 'node:util';
import { OwnedProcess } from '@whoosh/servers';
import { until } from '@whoosh/testkit';

const run = promisify(execFile);
const SWITCH = 'switch';
const LINK = 'whoosh0';

/** A range for tests of networks (RFC 2544), which no other network uses. */
const SUBNET = '198.18.77';
export const NETWORK = `${SUBNET}.0/24`;
/** This computer has the number 1. */
export const addressOf = (number: number): string => `${SUBNET}.${number}`;

export interface Network extends AsyncDisposable {
  /** Gives the network namespace of this process the link `eth0`. */
  connect(name: string, pid: number): Promise<void>;
  /** As when somebody pulls the cable: the other machines get no answer. */
  disconnect(name: string): Promise<void>;
}

export async function startNetwork(): Promise<Network> {
  const keeper = await OwnedProcess.start({
    file: 'unshare',
    args: ['--net', 'sleep', 'infinity'],
    stopSignal: 'SIGKILL',
  });
  await hasOwnNetwork(keeper.pid);
  const inside = async (...args: string[]) =>
    await run('nsenter', [`--net=/proc/${keeper.pid}/ns/net`, 'ip', 'link', ...args]);
  const connect = async (name: string, pid: number, link: string) => {
    await inside('add', name, 'type', 'veth', 'peer', 'name', link, 'netns', String(pid));
    await inside('set', name, 'master', SWITCH, 'up');
  };
  await inside('add', SWITCH, 'type', 'bridge');
  await inside('set', SWITCH, 'up');
  await connect('operator', process.pid, LINK);
  await run('ip', ['address', 'add', `${addressOf(1)}/24`, 'dev', LINK]);
  await run('ip', ['link', 'set', LINK, 'up']);
  return {
    async connect(name, pid) {
      await hasOwnNetwork(pid);
      await connect(name, pid, 'eth0');
    },
    disconnect: async (name) => void (await inside('delete', name)),
    async [Symbol.asyncDispose]() {
      await run('ip', ['link', 'delete', LINK]);
      await keeper.stop();
    },
  };
}

/** A process begins in the network of this one. */
async function hasOwnNetwork(pid: number): Promise<void> {
  const networkOf = async (of: number | 'self') => await readlink(`/proc/${of}/ns/net`);
  await until(async () => (await networkOf(pid)) !== (await networkOf('self')), {
    describe: `process ${pid} has a network namespace`,
  });
}
