import { type OwnFiles } from './backend.ts';
import { createFiles, type Files } from './files.ts';
import { type Sandbox, UNCONFINED } from './sandbox.ts';
import { TemporaryFolders } from './temporary-folders.ts';

export interface OwnNetwork {
  /** Whether a server in a sandbox can listen on this port. */
  readonly isFree: (port: number) => boolean;
  /** Makes these names mean loopback in all sandboxes that start afterwards. */
  addHosts(names: readonly string[]): void;
}

export interface FailedCommand {
  readonly name: string;
  readonly output: string;
  /** On the clock of `performance.now()`. */
  readonly startedMs: number;
}

/** Decides where the code of a repository runs. A path chooses the sandbox that runs a process or opens a file. Dispose ends all sandboxes. */
export interface Isolation extends AsyncDisposable {
  /** Whether the sandboxes keep their processes from the machine. */
  readonly isConfined: boolean;
  /** Undefined unless each sandbox has a network of its own. */
  readonly ownNetwork?: OwnNetwork | undefined;
  readonly files: Files;
  readonly temporary: TemporaryFolders;
  /** The variables that replace the proxy of the machine. */
  readonly proxyVariables: Readonly<Record<string, string>>;
  /** Gives these folders a sandbox of their own and a TMPDIR, until dispose. No sandbox may have changed the folders above them. */
  openSandbox(own: OwnFiles): Promise<AsyncDisposable | undefined>;
  sandboxOf(path: string): Sandbox;
  /** Gives folders and ports to all sandboxes that start afterwards. Dispose closes the ports, which another program can get then. */
  share(shared: {
    readonly readable?: readonly string[];
    readonly ports?: readonly number[];
  }): Disposable | undefined;
  /** Returns why connections were refused since this value of `performance.now()`, or undefined when the isolation has no proxy. */
  refusalsSince(sinceMs: number): string[] | undefined;
  /** Rejects with an `Outage` when a part of WHOOSH may have made this command fail. */
  readonly ruleOutOutage?: (failed: FailedCommand) => Promise<void>;
}

/** Runs everything on the machine, with the rights of this process. */
export function noSandbox(temporary: TemporaryFolders = new TemporaryFolders()): Isolation {
  return {
    isConfined: false,
    files: createFiles(() => UNCONFINED),
    temporary,
    proxyVariables: {},
    openSandbox: ({ writable: [owner = ''] }) => temporary.create(owner),
    sandboxOf: () => UNCONFINED,
    share: () => undefined,
    refusalsSince: () => undefined,
    [Symbol.asyncDispose]: () => temporary[Symbol.asyncDispose](),
  };
}
