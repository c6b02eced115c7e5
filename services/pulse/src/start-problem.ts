import { ConfigError } from '@whoosh/lifecycle/config';
import { readLogOwner } from 'raft-ts/node';
import { type DriverSettings } from './beat-driver/messages.ts';

const UNWRITABLE = new Set([
  'EACCES',
  'EPERM',
  'EROFS',
  'ENOENT',
  'ENOTDIR',
  'EEXIST',
  'ENOSPC',
  'ELOOP',
  'ENAMETOOLONG',
]);
const UNREACHABLE = new Set(['EADDRNOTAVAIL', 'ENOTFOUND']);

/**
 * The configuration error behind a failed start of the beat driver, or undefined for any other cause. The error comes from another thread
 * as a copy, so it has a name and a code but no class.
 */
export function startProblem(cause: unknown, settings: DriverSettings): ConfigError | undefined {
  const { name, code, message = '' } = (cause ?? {}) as { name?: string; code?: string; message?: string };
  const { directory, raftBind } = settings;
  const at = `${raftBind.host}:${raftBind.port}`;
  const problem = (text: string): ConfigError => new ConfigError([text]);
  if (name === 'ForeignLogError') return problem(foreignLogProblem(settings));
  if (name === 'DirectoryInUseError') {
    return problem(
      `BACKBEAT_DATA_DIR: ${message}. Every node needs a folder of its own, set BACKBEAT_DATA_DIR (--data-dir).`,
    );
  }
  if (name === 'DamagedLogError') {
    return problem(
      `BACKBEAT_DATA_DIR: in ${directory} ${message}. Restore the folder, or start the node with an empty folder and a new name.`,
    );
  }
  if (code === undefined) return undefined;
  if (UNWRITABLE.has(code)) {
    return problem(
      `BACKBEAT_DATA_DIR: cannot write to ${directory} (${code}). Choose a folder that this process may write to.`,
    );
  }
  if (code === 'EADDRINUSE') {
    return problem(
      `BACKBEAT_RAFT_BIND: another process listens on ${at}. Choose a free port, and use it in BACKBEAT_RAFT_PEERS too.`,
    );
  }
  if (!UNREACHABLE.has(code)) return undefined;
  return problem(`BACKBEAT_RAFT_BIND: cannot listen on ${at} (${code}). Set an address of this machine.`);
}

function foreignLogProblem({ directory, cluster, node }: DriverSettings): string {
  const owner = readLogOwner(directory);
  if (owner?.clusterId === cluster) {
    return (
      `BACKBEAT_NODE: ${directory} has the data of node ${owner.node}, but this node is ${node}. ` +
      `Set BACKBEAT_NODE=${owner.node} (--node) to continue with this data, or choose another BACKBEAT_DATA_DIR.`
    );
  }
  return (
    `BACKBEAT_DATA_DIR: ${directory} has the data of cluster ${owner?.clusterId}, but this cluster is ${cluster}. ` +
    'Set BACKBEAT_DATA_DIR (--data-dir) to a folder of its own.'
  );
}
