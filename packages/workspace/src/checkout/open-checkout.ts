import { mkdir, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import {
  type Environment,
  type EnvironmentOptions,
  type Workspace,
  type WorkspaceRequest,
} from '../environment/types.ts';

export interface CheckoutOptions extends Pick<EnvironmentOptions, 'isolation' | 'source' | 'signal'> {
  readonly environment: Environment;
  /** The checkout replaces this folder. */
  readonly folder: string;
}

export type CheckoutRequest = Omit<WorkspaceRequest, 'checkout' | 'home'> & { readonly commit: string };

/** Dispose ends its processes, and deletes its files. */
export interface OpenCheckout extends AsyncDisposable {
  readonly workspace: Workspace;
  readonly home: string;
  /** Sentences about what the checkout lacks, such as a submodule. */
  readonly absent: readonly string[];
}

/** Checks a commit out in a sandbox of its own, and prepares it. A failure is in the steps of its workspace. */
export async function openCheckout(
  { environment, isolation, source, folder, signal }: CheckoutOptions,
  { commit, builds = {}, ...request }: CheckoutRequest,
): Promise<OpenCheckout> {
  await using resources = new AsyncDisposableStack();
  await deleteFolder(folder);
  await mkdir(folder, { recursive: true });
  // Programs print real paths.
  const root = resources.adopt(await realpath(folder), (path) => deleteFolder(path));
  const [checkout, home] = [join(root, 'checkout'), join(root, 'home')];
  resources.use(await isolation.openSandbox({ writable: [root], usesFixedPath: true }));
  const absent = await source.checkOut(checkout, commit);
  const workspace = resources.use(await environment.open({ signal, ...request, builds, checkout, home }));
  const opened = resources.move();
  return { workspace, home, absent, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}
