import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import { type Install } from '@whoosh/environment-plan';
import { installScript } from '../domain/step-scripts.ts';
import { runCommand } from '../run-command.ts';
import { preparing, resultOf, showStep, stepOf, withCause, withNotes } from '../shown-command.ts';
import { type TooledCheckout } from '../tooled-checkout.ts';
import { type BuildUse, type CommandResult, type EnvironmentOptions, type Step } from '../types.ts';
import { type Entry, isDamaged } from './entry.ts';
import { type InstallCache, type MissingInstall } from './install-cache.ts';
import { git, installsLike, keyOfCheckout, keyOfCommit } from './install-key.ts';
import { withLoginAdvice } from './logins.ts';
import { restoreDownloads, restoreEntry } from './restore-entry.ts';

const WITHOUT_SECRETS =
  '[This install ran without secrets. Only the files of the default branch get them, so a new private package must be added there first.]';
const OF_DEFAULT_BRANCH =
  '[This is the result of the install for the default branch, because only that one gets secrets.]';
const NOT_POSSIBLE =
  'The install needs secrets, so it must run on the default branch, and this was not possible.';

interface InstallerOptions extends EnvironmentOptions, Pick<BuildUse, 'installedLike'> {
  readonly tooled: TooledCheckout;
  /** Without it, nothing comes from a cache. */
  readonly installCache: InstallCache | undefined;
}

/** Installs the dependencies of one workspace. It never writes the cache, and never sees a secret. */
export class Installer {
  readonly #options: InstallerOptions;
  /** An install can change its own key files, so the key before it and the key after it both count. */
  #last: { readonly keys: readonly string[]; readonly step: Step } | undefined;

  constructor(options: InstallerOptions) {
    this.#options = options;
  }

  /** Does nothing when the files of the key are as at the last call. */
  async install(install: Install, isResumed: boolean): Promise<Step> {
    const { tooled, installCache } = this.#options;
    const { files } = tooled.isolation;
    // A restarted process finds the key of the installed files here.
    const keyFile = join(tooled.home, '.whoosh/installed');
    const described = { ...install, name: 'install' };
    const key = await keyOfCheckout(this.#options);
    if (this.#last?.keys.includes(key) === true) return this.#last.step;
    const isInstalled = isResumed && (await files.readText(keyFile)) === key;
    await files.remove(keyFile);
    const step: Step = isInstalled
      ? { ...stepOf(described, resultOf(0, '')), status: 'cached' }
      : await this.#install(described, key);
    const after = step.status === 'cached' ? key : await keyOfCheckout(this.#options);
    this.#last = { keys: [key, after], step };
    if (step.status === 'failed') installCache?.failedAgain.add(key);
    else await files.write(keyFile, after);
    return step;
  }

  async #install(described: Install & Pick<Step, 'name'>, key: string): Promise<Step> {
    const { plan, report, timeoutMs, tooled, installCache } = this.#options;
    const { display, commands, toolchain } = tooled;
    const needsSecrets = installCache?.needsSecrets === true;
    const cached = await installCache?.findCached(key);
    const found = cached ?? (await installCache?.findDefault(tooled));
    report(preparing('installs the dependencies'));
    const notes = plan.secrets.length > 0 || needsSecrets ? [WITHOUT_SECRETS] : [];
    if (found !== undefined && 'state' in found) {
      // With other files, the branch may repair the install or no longer need the secrets.
      if (needsSecrets && (found.key ?? key) === key)
        return await showStep(display, described, () => failureOf(found));
      if (needsSecrets) notes.push(failureOf(found).output);
      // After a detected install has failed, the checks still run, and need what it has installed so far.
      const isKnown = !described.isGuessed && installCache?.failedAgain.has(key);
      if (isKnown && found.state === 'failed' && (await this.#hasDefaultCommit()))
        return await showStep(display, described, () => resultOf(found.exitCode, found.output));
    }
    const entry = found && 'manifest' in found ? found : undefined;
    const fitting = entry && (await this.#fits(entry, key)) ? entry : await this.#findShared(key, entry);
    let isRestored = false;
    const step = await showStep(display, described, async () => {
      if (fitting) {
        isRestored = await this.#restore(fitting, restoreEntry);
        if (isRestored)
          return resultOf(0, ['Restored from the cache.', ...fitting.manifest.notices].join('\n'));
      } else if (entry && this.#last === undefined) {
        // Without the secrets, only the installed files can provide the private packages.
        const needsFiles = needsSecrets && entry.manifest.toolchain === toolchain;
        await this.#restore(entry, needsFiles ? restoreEntry : restoreDownloads);
      }
      await using _kept = await this.#keepFiles(entry?.manifest.rewritten ?? []);
      const result = await runCommand(installScript(described), commands, timeoutMs);
      if (result.exitCode === 0) return result;
      return withLoginAdvice(withNotes(withCause(result), notes), this.#options);
    });
    // An entry that was made for this workspace has passed just now.
    return cached && isRestored ? { ...step, status: 'cached' } : step;
  }

  /**
   * Dispose gives these files their present content again. A lock file that each install rewrites, as another version of the tool does, says
   * nothing about a change. A checkout that gets its install from the cache has the committed one too.
   */
  async #keepFiles(paths: readonly string[]): Promise<AsyncDisposable> {
    const { checkout, isolation } = this.#options.tooled;
    const undo = new AsyncDisposableStack();
    for (const file of paths.map((path) => join(checkout, path))) {
      const content = await isolation.files.read(file).catch(() => undefined);
      if (content) undo.defer(() => isolation.files.write(file, content));
    }
    return undo;
  }

  /** With secrets, only the installed files of the default branch can provide the private packages. */
  async #findShared(key: string, similar: Entry | undefined): Promise<Entry | undefined> {
    const { installCache, installedLike: commit, defaultBranch, signal, log } = this.#options;
    if (!installCache || installCache.needsSecrets) return undefined;
    if (commit === undefined || commit === defaultBranch?.commit) return undefined;
    try {
      const isEqual = key === (await keyOfCommit(this.#options, commit));
      return isEqual ? await installCache.findShared(commit, key, similar) : undefined;
    } catch (cause) {
      signal.throwIfAborted();
      log.warn({ err: cause, commit }, 'install not shared');
      return undefined;
    }
  }

  async #hasDefaultCommit(): Promise<boolean> {
    const { tooled, defaultBranch } = this.#options;
    return (await git(tooled, ['rev-parse', 'HEAD'])).trim() === defaultBranch?.commit;
  }

  async #fits({ manifest }: Entry, key: string): Promise<boolean> {
    if (manifest.key === key) return true;
    const { commit } = this.#options.defaultBranch ?? manifest;
    // The checkout can lack this commit, or have an invalid manifest.
    const isAlike = await installsLike(this.#options, commit).catch(() => false);
    return isAlike && manifest.key === (await keyOfCommit(this.#options, commit));
  }

  /** False when it fails. The next verifier builds a damaged entry again. A checkout that causes the failure does not cost others the entry. */
  async #restore(entry: Entry, restore: typeof restoreEntry): Promise<boolean> {
    try {
      await restore(entry, this.#options.tooled);
      return true;
    } catch (cause) {
      this.#options.signal.throwIfAborted();
      this.#options.log.warn({ err: cause, folder: entry.folder }, 'cached install not restored');
      if (await isDamaged(entry)) await deleteFolder(entry.folder);
      return false;
    }
  }
}

function failureOf(missing: MissingInstall): CommandResult {
  if (missing.state === 'failed')
    return resultOf(missing.exitCode, `${missing.output}\n\n${OF_DEFAULT_BRANCH}`);
  return resultOf(1, `${NOT_POSSIBLE} ${missing.reason}`);
}
