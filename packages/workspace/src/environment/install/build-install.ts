import { mkdir, mkdtemp, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { SecretMask } from '../domain/secret-mask.ts';
import { runCommand } from '../run-command.ts';
import { endsPreparation, showCommand, withCause, withNotes } from '../shown-command.ts';
import { type TooledCheckout, type ToolingOptions, equipCheckout } from '../tooled-checkout.ts';
import { Tools } from '../tools/tools.ts';
import { type CommandResult, type TrustedInstall } from '../types.ts';
import { type Entry, packEntry, readEntry, useSlot } from './entry.ts';
import { keyOfCommit } from './install-key.ts';
import { saveEntry, takeSnapshot } from './save-entry.ts';

export interface InstallBuild extends ToolingOptions {
  /** A commit of the default branch. `plan` is its environment plan. */
  readonly commit: string;
  /** By their names. Only the command `install` gets them. */
  readonly secrets: Readonly<Record<string, string>>;
  /** The key that a workspace has asked for. Nothing is installed when the files give another one. */
  readonly requestedKey?: string | undefined;
  /** Where to write the entry as one file, for verifiers with another cache. */
  readonly archive?: string | undefined;
}

/**
 * Runs `install` in a new checkout of the default branch with a new home folder, and stores the result in the cache. Nothing else writes an
 * entry. Does not run it when the entry exists.
 */
export async function buildInstall(options: InstallBuild): Promise<TrustedInstall> {
  using tools = new Tools(options);
  return await buildWithTools(options, tools);
}

export async function buildWithTools(options: InstallBuild, tools: Tools): Promise<TrustedInstall> {
  const { plan, commit, cache, repositoryKey, archive, signal } = options;
  if (plan.install === undefined)
    return { state: 'unavailable', reason: 'The default branch has no `install`.' };
  await mkdir(options.folder, { recursive: true, mode: 0o700 });
  // Programs write the real path of a folder into their files.
  const folder = await realpath(await mkdtemp(join(options.folder, 'install-')));
  await using resources = new AsyncDisposableStack();
  resources.defer(() => deleteFolder(folder));
  resources.use(
    await options.isolation.openSandbox({ writable: [folder], isInstall: true, usesFixedPath: true }),
  );
  const checkout = join(folder, 'checkout');
  const missing = await options.source.checkOut(checkout, commit);
  const request = { checkout, home: join(folder, 'home'), label: 'on the default branch', services: {} };
  const tooled = await equipCheckout(options, tools, request);
  const failed = tooled.toolSteps.find(endsPreparation);
  if (failed !== undefined) return { state: 'failed', exitCode: failed.exitCode, output: failed.output };
  const key = await keyOfCommit({ plan, repositoryKey, tooled }, commit);
  if (key !== (options.requestedKey ?? key)) {
    return {
      state: 'unavailable',
      reason: 'The default branch now has other files or tools than at the time of the request.',
    };
  }
  const slot = resources.use(await useSlot(cache, key));
  resources.use(await slot.lock(signal));
  const entry =
    (await readEntry(slot.folder, signal)) ??
    (await install(options, tooled, { key, folder: slot.folder, run: plan.install.run }));
  if ('exitCode' in entry)
    return { state: 'failed', exitCode: entry.exitCode, output: withNotes(entry, missing).output };
  if (archive !== undefined) await packEntry(entry, archive, signal);
  const { notices } = entry.manifest;
  return { state: 'cached', ...(notices.length > 0 && { notices }) };
}

async function install(
  { commit, secrets, timeoutMs, report }: InstallBuild,
  tooled: TooledCheckout,
  { key, folder, run }: { readonly key: string; readonly folder: string; readonly run: string },
): Promise<Entry | CommandResult> {
  report({ state: 'planning', notes: 'installs the dependencies of the default branch' });
  const mask = new SecretMask(Object.values(secrets));
  const before = await takeSnapshot(tooled);
  const commands = { ...tooled.commands, environment: { ...tooled.commands.environment, ...secrets }, mask };
  let entry: Entry | undefined;
  const result = await showCommand(tooled.display, { name: 'install', run }, async () => {
    const ended = await runCommand(run, commands, timeoutMs);
    if (ended.exitCode !== 0) return withCause(ended);
    entry = await saveEntry({ tooled, before, mask, folder, key, commit });
    return withNotes(ended, entry.manifest.notices);
  });
  return entry ?? result;
}
