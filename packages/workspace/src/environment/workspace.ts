import { type Command as SetupCommand } from '@whoosh/environment-plan';
import { type Isolation } from '../isolation/isolation.ts';
import { completeDownloads } from './browser.ts';
import { type BuildCache, restoreBuild, saveBuild } from './builds/build-cache.ts';
import { allowPackageScripts, setupScript } from './domain/step-scripts.ts';
import { variablesForMocks } from './http-mocks.ts';
import { type Installer } from './install/installer.ts';
import { withLoginAdvice } from './install/logins.ts';
import { Command, runCommand } from './run-command.ts';
import { type Services } from './services/services.ts';
import { endsPreparation, preparing, showCommand, stepOf, withCause, withNotes } from './shown-command.ts';
import { type TooledCheckout } from './tooled-checkout.ts';
import { withUsedVersions } from './tools/used-versions.ts';
import {
  type CommandResult,
  type EnvironmentOptions,
  type RunOptions,
  type Step,
  type Workspace,
} from './types.ts';

interface WorkspaceParts {
  readonly tooled: TooledCheckout;
  readonly installer: Installer;
  readonly services: Services;
  readonly builds: readonly BuildCache[];
  /** The ports and data of the services, and the entries and locks of the build caches. */
  readonly held: AsyncDisposableStack;
}

export class PreparedWorkspace implements Workspace {
  readonly checkout: string;
  readonly isolation: Isolation;
  readonly variables: Workspace['variables'];
  readonly readableFolders: readonly string[];
  readonly lacksBuilds: boolean;
  steps: readonly Step[] = [];
  hasLostBackground = false;
  readonly #options: EnvironmentOptions;
  readonly #parts: WorkspaceParts;
  /** The runs of `setup` whose processes may still live. */
  #background: Command[] = [];
  #hasBuilds = false;
  /** Install and setup do not get these variables, because the scripts of packages download with the same clients as tests. */
  #forMocks: Workspace['variables'] = {};

  constructor(options: EnvironmentOptions, parts: WorkspaceParts) {
    this.#options = options;
    this.#parts = parts;
    this.isolation = options.isolation;
    this.lacksBuilds = parts.builds.some(({ isOutdated }) => isOutdated);
    this.checkout = parts.tooled.checkout;
    this.variables = parts.tooled.commands.environment;
    this.readableFolders = parts.tooled.readableFolders;
    parts.held.defer(async () => void (await Promise.all([this.stopBackground(), parts.services.stop()])));
  }

  async prepare(isResumed: boolean, beforeSetup?: (workspace: Workspace) => Promise<void>): Promise<void> {
    const { install, setup, tools, env } = this.#options.plan;
    const { tooled, installer, services } = this.#parts;
    const steps = [...tooled.toolSteps];
    const mayContinue = () => !steps.some(endsPreparation);
    if (install !== undefined && mayContinue()) steps.push(await installer.install(install, isResumed));
    for (const build of this.#hasBuilds ? [] : this.#parts.builds) await restoreBuild(this.#options, build);
    this.#hasBuilds = true;
    await beforeSetup?.(this);
    if (mayContinue()) steps.push(...(await services.start()));
    if (setup !== undefined && mayContinue()) steps.push(await this.#setUp(setup));
    if ((install ?? setup) && mayContinue())
      await completeDownloads(this.isolation.files, tooled).catch((err: unknown) =>
        this.#options.log.warn({ err }, 'browser not offered to installed tools'),
      );
    this.hasLostBackground = false;
    this.steps = await Promise.all(steps.map((step) => withUsedVersions(step, tools, tooled.commands)));
    const forMocks = Object.entries(await variablesForMocks(tooled.commands));
    this.#forMocks = Object.fromEntries(forMocks.filter(([name]) => !Object.hasOwn(env, name)));
  }

  refresh(): Promise<void> {
    return this.prepare(false);
  }

  run(name: string, line: string, options?: RunOptions): Promise<CommandResult> {
    const { tooled, services } = this.#parts;
    const environment = { ...this.variables, ...this.#forMocks, ...options?.variables };
    const context = { ...tooled.commands, environment, input: options?.input };
    const timeoutMs = Math.min(this.#options.timeoutMs, options?.timeoutMs ?? Infinity);
    const script = services.withHosts(allowPackageScripts(line, false));
    return this.#show({ name, run: line }, () => runCommand(script, context, timeoutMs), options?.label);
  }

  start(line: string, variables: Workspace['variables']): Command {
    const { tooled, services } = this.#parts;
    const environment = { ...this.variables, ...variables };
    const command = new Command(services.withHosts(line), { ...tooled.commands, environment });
    command.endWithParent();
    return command;
  }

  async saveBuilds(): Promise<boolean> {
    const saved = await Array.fromAsync(this.#parts.builds, (build) => saveBuild(this.#options, build));
    return saved.includes(true);
  }

  saveData(): Promise<(() => Promise<boolean>) | undefined> {
    return this.#parts.services.saveData();
  }

  resume(): void {
    this.#parts.services.resume();
    this.isolation.sandboxOf(this.checkout).takeTurn();
  }

  async countBackground(): Promise<number> {
    const counts = await Promise.all(this.#background.map((command) => command.countProcesses()));
    return counts.reduce((sum, count) => sum + count, 0);
  }

  async stopBackground(): Promise<void> {
    const commands = this.#background;
    this.#background = [];
    this.hasLostBackground = true;
    await Promise.all(commands.map((command) => command.stop()));
  }

  /** A second call does nothing, because a later workspace can have the same home folder. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.#parts.held.disposeAsync();
  }

  async #setUp(setup: SetupCommand): Promise<Step> {
    this.#options.report(preparing('runs the setup'));
    const described = { ...setup, name: 'setup' };
    const hadBackground = (await this.countBackground()) > 0;
    const attempt = () => this.#show(described, () => this.#runSetup(setupScript(setup)));
    const result = await attempt();
    if (result.exitCode === 0 || !hadBackground) return stepOf(described, result);
    // A server of the earlier setup may hold its port or its lock file.
    await this.stopBackground();
    return stepOf(described, await attempt());
  }

  async #runSetup(line: string): Promise<CommandResult> {
    const command = new Command(this.#parts.services.withHosts(line), this.#parts.tooled.commands);
    this.#background.push(command);
    const exitCode = await command.wait(this.#options.timeoutMs);
    if (exitCode === null) await command[Symbol.asyncDispose]();
    return withLoginAdvice(withCause({ exitCode, ...(await command.readOutput()) }), this.#options);
  }

  #show(
    described: Pick<Step, 'name' | 'run'>,
    execute: () => Promise<CommandResult>,
    label = this.#parts.tooled.display.label,
  ): Promise<CommandResult> {
    const { tooled, services } = this.#parts;
    return showCommand({ ...tooled.display, label }, described, async () => {
      const result = await execute();
      const ended = result.exitCode === 0 ? [] : await services.describeEnded();
      return ended.length === 0 ? result : { ...withNotes(result, ended), hasLostServer: true };
    });
  }
}
