import { spawn } from 'node:child_process';
import { type EventEmitter } from 'node:events';
import { type Readable, type Writable } from 'node:stream';
import { deleteFolder } from '@whoosh/lifecycle';
import { FILE_OPERATIONS, type FileOperations } from './inside/file-operations.ts';
import { acceptsConnections } from './inside/sockets.ts';
import { type ProcessOptions } from './sandboxed-process.ts';

/** What a `ChildProcess` and a process in a sandbox have in common. */
export interface StartedProcess extends EventEmitter {
  readonly stdin: Writable | null;
  readonly stdout: Readable;
  readonly stderr: Readable;
  readonly pid?: number | undefined;
  readonly exitCode: number | null;
  kill(signal: NodeJS.Signals): unknown;
}

/** Runs the processes of some folders, and uses their files. */
export interface Sandbox {
  readonly files: FileOperations;
  /** @param options with `isLeader`, the process leads a new process group. A confined process always does */
  spawn(launch: ProcessOptions, options?: { readonly isLeader?: boolean }): StartedProcess;
  /** Replaces the paths in a text by those that its programs see. `spawn` does this with all that it passes on. */
  translate(text: string): string;
  /** Returns a path of this file that is the same in each sandbox, where the isolation can give one. */
  fixedPath(path: string): string;
  /** Gives it what the sandboxes of a container have only once: the fixed path, and the files in `/tmp`. */
  takeTurn(): void;
  canMountLayers(): Promise<boolean>;
  /** Adds one of `SandboxFiles.layers`, which ends its processes. Returns false when the system refuses it. */
  mountLayer(folder: string): Promise<boolean>;
  /** Whether a server listens on this port of the sandbox's loopback. */
  accepts(port: number): Promise<boolean>;
  /** Opens a port of the machine's loopback under the same number, until dispose. */
  forward(port: number): Promise<Disposable | undefined>;
  /** Makes the folders visible that were shared after the sandbox has started. This can end its processes. */
  includeShared(): Promise<void>;
  /** Ends all confined processes, so that none can change a file afterwards. */
  stop(): Promise<void>;
}

/** The machine itself. It also runs the programs that read nothing of a checkout or a home folder. */
export const UNCONFINED: Sandbox = {
  files: { ...FILE_OPERATIONS, remove: (path) => deleteFolder(path) },
  spawn({ program, args, cwd, env, hasInput }, { isLeader = false } = {}) {
    const stdio = [hasInput ? 'pipe' : 'ignore', 'pipe', 'pipe'] as ['pipe', 'pipe', 'pipe'];
    return spawn(program, args, { cwd, env, stdio, detached: isLeader });
  },
  translate: (text) => text,
  fixedPath: (path) => path,
  takeTurn: () => undefined,
  canMountLayers: () => Promise.resolve(false),
  mountLayer: () => Promise.resolve(false),
  accepts: acceptsConnections,
  forward: () => Promise.resolve(undefined),
  includeShared: () => Promise.resolve(),
  stop: () => Promise.resolve(),
};
