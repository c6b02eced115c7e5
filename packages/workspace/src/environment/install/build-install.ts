import { mkdir, mkdtemp, realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { type Install } from '@whoosh/environment-plan';
import { deleteFolder } from '@whoosh/lifecycle';
import { SecretMask } from '../domain/secret-mask.ts';
import { installScript, type SharedScripts, sharedScripts } from '../domain/step-scripts.ts';
import { runCommand } from '../run-command.ts';
import { endsPreparation, preparing, showCommand, withCause, withNotes } from '../shown-command.ts';
import { type TooledCheckout, equipCheckout } from '../tooled-checkout.ts';
import { Tools } from '../tools/tools.ts';
import { type CommandResult, type ToolingOptions, type TrustedInstall } from '../types.ts';
import { type Entry, packEntry, readEntry, useSlot } from './entry.ts';
import { keyOfCommit, listModifiedKeyFiles } from './install-key.ts';
import { restoreDownloads, restoreEntry } from './restore-entry.ts';
import { saveEntry, type Saving, takeSnapshot } from './save-entry.ts';

const OTHER_KEY = 'The default branch now has other files or tools than at the time of the request.';

interface InstallBuild extends ToolingOptions {
  /** A commit of the default branch. `plan` is its environment plan. */
  readonly commit: string;
  /** Replaces "on the default branch" in the transcript. */
  readonly label?: string;
  /** By their names. Only the command `install` gets them. */
  readonly secrets: Readonly<Record<string, string>>;
  /** The key that a workspace has asked for. Nothing is installed when the files give another one. */
  readonly requestedKey?: string | undefined;
  /** With this, the commit can be any, and the entry goes into this folder instead of the cache. */
  readonly own?: { readonly folder: string; readonly downloads: Entry | undefined };
  /** Where to write the entry as one file, for verifiers with another cache. */
  readonly archive?: string | undefined;
}

type Build = InstallBuild & { readonly tools: Tools };

/**
 * Runs `install` in a new checkout of the default branch with a new home folder, and stores the result in the cache. Nothing else writes an
 * entry. Does not run it when the entry exists.
 */
export async function buildInstall(options: InstallBuild): Promise<TrustedInstall> {
  using tools = new Tools(options);
  return await buildWithTools({ ...options, tools });
}

export async function buildWithTools(options: Build): Promise<TrustedInstall> {
  const { plan, commit, cache, repositoryKey, archive, signal } = options;
  if (plan.install === undefined)
    return { state: 'unavailable', reason: 'The default branch has no `install`.' };
  await using resources = new AsyncDisposableStack();
  const { tooled, missing } = await openFolders(options, resources);
  const failed = tooled.toolSteps.find(endsPreparation);
  if (failed !== undefined) return { state: 'failed', exitCode: failed.exitCode, output: failed.output };
  const key = await keyOfCommit({ plan, repositoryKey, tooled }, commit);
  if (key !== (options.requestedKey ?? key)) return { state: 'unavailable', reason: OTHER_KEY };
  const slot = options.own ?? resources.use(await useSlot(cache, key));
  if ('lock' in slot) resources.use(await slot.lock(signal));
  const entry =
    (await readEntry(slot.folder, signal)) ??
    (await install(options, plan.install, { tooled, key, folder: slot.folder }));
  if ('exitCode' in entry)
    return { state: 'failed', exitCode: entry.exitCode, output: withNotes(entry, missing).output };
  if (archive !== undefined) await packEntry(entry, archive, signal);
  const { notices } = entry.manifest;
  return { state: 'cached', ...(notices.length > 0 && { notices }) };
}

async function openFolders(
  options: Build,
  resources: AsyncDisposableStack,
): Promise<{ tooled: TooledCheckout; missing: readonly string[] }> {
  const { isolation, source, commit, tools, label = 'on the default branch' } = options;
  const folder = await createFolder(options, resources);
  resources.use(await isolation.openSandbox({ writable: [folder], isInstall: true, usesFixedPath: true }));
  const checkout = join(folder, 'checkout');
  const missing = await source.checkOut(checkout, commit);
  const request = { checkout, home: join(folder, 'home'), label, services: {} };
  return { tooled: await equipCheckout(options, tools, request), missing };
}

async function createFolder({ folder }: InstallBuild, resources: AsyncDisposableStack): Promise<string> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  // Programs write the real path of a folder into their files.
  return resources.adopt(await realpath(await mkdtemp(join(folder, 'install-'))), deleteFolder);
}

async function install(
  options: Build,
  step: Install,
  target: Pick<Saving, 'tooled' | 'key' | 'folder'>,
): Promise<Entry | CommandResult> {
  const { commit, secrets, logins, timeoutMs, report, isolation } = options;
  const { tooled } = target;
  report(preparing(`installs the dependencies ${options.label ?? 'of the default branch'}`));
  const files = logins?.files ?? [];
  const mask = new SecretMask([...Object.values(secrets), ...files.flatMap((file) => file.secrets)]);
  for (const { path, text } of files)
    await isolation.files.write(join(tooled.home, path), text, { mode: 0o600 });
  const before = await takeSnapshot(tooled);
  if (options.own?.downloads) await restoreDownloads(options.own.downloads, tooled);
  const commands = { ...tooled.commands, environment: { ...tooled.commands.environment, ...secrets }, mask };
  let entry: Entry | undefined;
  const result = await showCommand(tooled.display, { name: 'install', run: step.run }, async () => {
    const ended = await runCommand(installScript(step), commands, timeoutMs);
    if (ended.exitCode !== 0) return withCause(ended);
    const rewritten = await listModifiedKeyFiles({ plan: options.plan, tooled });
    entry = await saveWithScripts(options, { ...target, before, mask, commit, rewritten });
    return withNotes(ended, entry.manifest.notices);
  });
  return entry ?? result;
}

/** Runs the scripts of the downloaded packages first. After a failure, the `setup` step of each checkout runs the rest, and decides. */
async function saveWithScripts(options: Build, installed: Saving): Promise<Entry> {
  const { plan, timeoutMs } = options;
  const scripts: SharedScripts[] = [];
  for (const each of sharedScripts(plan))
    if ((await runCommand(each.probe, installed.tooled.commands, timeoutMs)).exitCode === 0)
      scripts.push(each);
  await using resources = new AsyncDisposableStack();
  let saving = installed;
  // A secret can be in any file that the install could write. So the scripts get new folders, with only what other checkouts get.
  if (scripts.length > 0 && installed.mask.matchLengthMax > 0) {
    const entry = await saveEntry({ ...installed, folder: await createFolder(options, resources) });
    const { tooled } = await openFolders(options, resources);
    saving = { ...installed, tooled, before: await takeSnapshot(tooled), notices: entry.manifest.notices };
    await restoreEntry(entry, tooled);
  }
  const { display, commands } = saving.tooled;
  for (const { shown, run } of scripts)
    await showCommand(display, { name: 'scripts of dependencies', run: shown }, async () =>
      withCause(await runCommand(run, { ...commands, mask: installed.mask }, timeoutMs)),
    );
  return await saveEntry(saving);
}
