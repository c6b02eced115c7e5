import { type ChildProcessWithoutNullStreams } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { type EgressProxy } from '@whoosh/lifecycle/egress';

export const FIRST_PROCESS = fileURLToPath(new URL('./inside/first-process.ts', import.meta.url));

/** What keeps the processes of a sandbox from everything else: bubblewrap on a machine, Landlock and users in a container. */
export interface SandboxBackend {
  /** With it, each sandbox has a network of its own, and this is the way out. */
  readonly proxy?: EgressProxy;
  /** No sandbox can write here. The path of a socket has at most 107 bytes, so it is short. */
  readonly socketFolder: string;
  /** With it, the first writable folder of each sandbox is at this path too. Compilers reuse their results only for the same paths. */
  readonly fixedPath?: string;
  /** Where nothing can be mounted, this link takes the place of `fixedPath`. It leads to the sandbox whose turn it is. */
  readonly link?: string | undefined;
  /** Is called before the first start of each sandbox, when its writable folders exist. */
  addUser?(own: OwnFiles): Promise<SandboxUser | undefined>;
  /** Whether sandboxes can have layers on the file system of this folder. */
  canMountLayers?(folder: string): Promise<boolean>;
  start(files: SandboxFiles): ProcessTree;
}

/** The user of one sandbox. Dispose takes its folders away from it, so call that after the last process has ended. */
export interface SandboxUser extends AsyncDisposable {
  readonly id: number;
  /** See `Sandbox.takeTurn`. */
  takeTurn(): void;
}

export interface OwnFiles {
  readonly writable: readonly string[];
  /** The sandbox only installs the default branch, so the proxy also lets it reach general storage. */
  readonly isInstall?: boolean;
  /** The sandbox installs tools, which the sandboxes of all repositories read afterwards. */
  readonly isForTools?: boolean;
  /** Its programs know the first writable folder by the backend's `fixedPath`. That folder must be given by its real path. */
  readonly usesFixedPath?: boolean;
  /** Files of the operator's home folder. With them, the sandbox has an otherwise empty folder at its path. */
  readonly login?: readonly { readonly path: string; readonly access: 'read' | 'write' }[] | undefined;
}

export interface SandboxFiles extends OwnFiles {
  readonly userId?: number | undefined;
  readonly readable: readonly string[];
  /** The files of these folders appear in the first writable one, which gets all changes. Its own files hide them, as do later layers. */
  readonly layers: readonly string[];
  /** Further names of its loopback, when it has a network of its own. */
  readonly hosts?: readonly string[];
  /** Where the verifier listens for streams. */
  readonly socket: string;
  /** An empty folder that is deleted after the end. */
  readonly folder: string;
}

/** The first process of a sandbox, with all that it starts. */
export interface ProcessTree {
  /** The input and output of this process are those of the first process. */
  readonly child: ChildProcessWithoutNullStreams;
  kill(): void;
  /** Call it after the end of `child`. False when a process may be left. */
  untilEmpty(): Promise<boolean>;
  /** As a sentence for people. */
  exceededLimit?(): string | undefined;
}

/** A folder counts as inside of itself. */
export function isInside(path: string, folder: string): boolean {
  return `${path}/`.startsWith(folder === '/' ? folder : `${folder}/`);
}
