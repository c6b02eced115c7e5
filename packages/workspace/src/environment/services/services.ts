import { randomBytes } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { chown, mkdtempDisposable, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { chooseServer, type ChosenServer } from '@whoosh/ecosystems/servers';
import { type EnvironmentPlan, type Service } from '@whoosh/environment-plan';
import { RULES_FILE } from '@whoosh/repository-rules';
import { shellWord } from '@whoosh/stdx';
import {
  forwardAlias,
  hostsAndAliases,
  placeServers,
  replaceHosts,
  type ServerAddress,
  serverHosts,
} from '../domain/server-addresses.ts';
import { fillPlaceholders, type Variables } from '../domain/variables.ts';
import { toolEnvironment } from '../machine.ts';
import { Command, type CommandContext, runCommand } from '../run-command.ts';
import { type Execute, preparing, resultOf, showStep, withNotes } from '../shown-command.ts';
import { type TooledCheckout } from '../tooled-checkout.ts';
import { type Prefix } from '../tools/prefixes.ts';
import { type Tools } from '../tools/tools.ts';
import { type CommandResult, type EnvironmentOptions, type Step } from '../types.ts';
import { reservePort } from './ports.ts';
import { findServiceUser, type ServiceUser } from './service-user.ts';
import { claimPort, renewClaim } from './shared-ports.ts';

const READY_TIMEOUT_MS = 5 * 60_000;
const READY_COMMAND_TIMEOUT_MS = 30_000;
const READY_POLL_MS = 100;
const ENDED_OUTPUT_CHARACTERS_MAX = 1_000;
const SAVED_DATA_MIB_MAX = 256;
const IS_SMALL = `[ $(du -sm {data} | cut -f1) -le ${SAVED_DATA_MIB_MAX} ]`;
/** Servers create sockets in their data folder. The path of a socket has at most 103 bytes on macOS. */
const PLAIN_FOLDER = /^[\w./-]{1,75}$/;
const FOLDER = '.whoosh/services';
/** The name of no service begins with a dot. */
const CLIENTS = `${FOLDER}/.bin`;
const PORT_PROBLEMS = {
  foreign:
    'which another program of this machine has, or which needs root. Stop that program, or set WHOOSH_SANDBOX=on',
  busy: 'which another run of WHOOSH has kept for the whole time limit. Retry later, or set WHOOSH_SANDBOX=on',
  taken: 'which another service or WHOOSH_SANDBOX_PORTS has, or which needs root. Give it another `port`',
};

type Launch = Pick<Service, 'run' | 'ready'> & { readonly keepsData?: boolean };

interface Slot {
  readonly service: Service;
  readonly port: number;
  /** The value of `{data}`. It can be a path through a link to `folder`. */
  readonly data: string;
  readonly folder: string;
  /** Undefined for a service with commands of the repository. */
  readonly server: (ChosenServer & ServerAddress) | undefined;
  /** The packages of that server. */
  prefix?: Prefix;
  started?: { readonly command: Command; readonly step: Step } | undefined;
}

interface ReservedServices {
  /** The environment plan with the real addresses of the servers in its variables, and their clients on its path. */
  readonly plan: EnvironmentPlan;
  readonly slots: readonly Slot[];
  /** The values of `{NAME.port}` and `{NAME.data}`. */
  readonly values: Variables;
  readonly user?: ServiceUser | undefined;
}

/** Chooses the ports and folders, and starts nothing. Disposing of `held` frees the ports and deletes the data. */
export async function reserveServices(
  options: EnvironmentOptions,
  home: string,
  held: AsyncDisposableStack,
): Promise<ReservedServices> {
  const { plan } = options;
  const { files, isConfined, ownNetwork, proxyVariables } = options.isolation;
  const slots: Slot[] = [];
  const values: Record<string, string> = {};
  if (plan.services.length === 0) return { plan, slots, values };
  const folder = join(home, FOLDER);
  await files.makeFolder(folder);
  held.defer(() => files.remove(folder));
  let shown = folder;
  if (!plan.services.every(({ name }) => PLAIN_FOLDER.test(join(folder, name)))) {
    // A sandbox can have a `/tmp` of its own. So each start of a service makes the link there.
    shown = isConfined
      ? `/tmp/whoosh-data-${randomBytes(4).toString('hex')}`
      : join(held.use(await mkdtempDisposable('/tmp/whoosh-data-')).path, 'services');
    if (!isConfined) await symlink(folder, shown);
  }
  const placed = placeServers(plan, ownNetwork?.isFree);
  const hosts = hostsAndAliases(plan);
  ownNetwork?.addHosts(hosts);
  for (const service of plan.services) {
    const { name } = service;
    const [chosen, address] = [chooseServer(service.server?.server ?? ''), placed.addresses.get(name)];
    const server = chosen && address && { ...chosen, ...address };
    const { port } = server?.mode === 'own' ? server : held.use(await reservePort());
    slots.push({ service, server, port, data: join(shown, name), folder: join(folder, name) });
    values[`${name}.port`] = String(port);
    values[`${name}.data`] = join(shown, name);
  }
  const hasServer = slots.some(({ server }) => server !== undefined);
  const env = { ...placed.env };
  for (const name of hasServer && ownNetwork ? ['NO_PROXY', 'no_proxy'] : [])
    env[name] = [env[name] ?? proxyVariables[name], ...hosts].join(',');
  const path = hasServer ? [...plan.path, `{home}/${CLIENTS}`] : plan.path;
  return { plan: { ...plan, env, path }, slots, values, user: await findServiceUser(options) };
}

/** PostgreSQL names its first role after the user that runs it, and its clients log in with the name of their own user. */
export function clientVariables({ slots, user }: ReservedServices): Variables {
  const ofServer = ({ service, server, port, data }: Slot) =>
    service.server && server?.kind.clientVariables?.(service.server, { port, data });
  const ofServers = slots.toReversed().flatMap((slot) => Object.entries(ofServer(slot) ?? {}));
  return { ...(user && { PGUSER: user.name }), ...Object.fromEntries(ofServers) };
}

/** The services of one workspace. */
export class Services {
  readonly #options: EnvironmentOptions;
  readonly #reserved: ReservedServices;
  readonly #tooled: TooledCheckout;

  constructor(options: EnvironmentOptions, reserved: ReservedServices, tooled: TooledCheckout) {
    this.#options = options;
    this.#reserved = reserved;
    this.#tooled = tooled;
  }

  /** Replaces the host names of the servers in a shell line, where the run cannot have these names. */
  withHosts(line: string): string {
    const { plan, isolation } = this.#options;
    return isolation.ownNetwork ? line : replaceHosts(line, serverHosts(plan));
  }

  /** Takes the ports of the servers, and installs their packages and clients. A failure is in the steps of the result. */
  async equip(tools: Tools, held: AsyncDisposableStack): Promise<TooledCheckout> {
    const tooled = this.#tooled;
    const { slots } = this.#reserved;
    const { commands, display } = tooled;
    const toolSteps = [...tooled.toolSteps];
    const readableFolders = [...tooled.readableFolders];
    // With the same order in all processes, no two wait for each other.
    for (const slot of slots.toSorted((a, b) => (a.server?.port ?? 0) - (b.server?.port ?? 0))) {
      const problem = await takeAddress(slot, this.#options, held);
      if (problem === undefined) continue;
      const step = await this.#show(slot, () => resultOf(1, problem));
      return { ...tooled, toolSteps: [...toolSteps, step] };
    }
    // The clients belong to the first server of a kind, so it writes them last.
    for (const slot of slots.toReversed()) {
      const { prefix, steps } = await tools.provideApart(slot.service.tools ?? [], commands, display);
      const failed = steps.filter(({ status }) => status === 'failed');
      toolSteps.push(...failed.map((step) => ({ ...step, name: `service ${slot.service.name}` })));
      if (prefix === undefined) continue;
      slot.prefix = prefix;
      readableFolders.push(prefix.folder);
      for (const [name, line] of Object.entries(slot.server?.kind.clients ?? {})) {
        const script = `#!/bin/sh\nexec ${shellWord(prefix.folder)}/bin/${this.#fill(line, slot)} "$@"\n`;
        await tooled.isolation.files.write(join(tooled.home, CLIENTS, name), script, { mode: 0o755 });
      }
    }
    return { ...tooled, toolSteps, readableFolders };
  }

  /** Starts each service that does not run, with an empty data folder. A failure ends the list. */
  async start(): Promise<Step[]> {
    const steps: Step[] = [];
    for (const slot of this.#reserved.slots) {
      const running = (await this.#hasEnded(slot)) ? undefined : slot.started?.step;
      const step = running ?? (await this.#start(slot));
      steps.push(step);
      if (step.status === 'failed') break;
    }
    return steps;
  }

  /** See `Workspace.saveData`. */
  async saveData(): Promise<(() => Promise<boolean>) | undefined> {
    const { slots } = this.#reserved;
    const passes = async (slot: Slot, line: string) => {
      const context = this.#asServiceUser(slot);
      return (await runCommand(this.#fill(line, slot), context, this.#options.timeoutMs)).exitCode === 0;
    };
    const servers = slots.flatMap((slot) => {
      const lines = slot.started && slot.service.server && slot.server?.kind.restart?.(slot.service.server);
      return lines ? [{ ...lines, slot, copy: join(dirname(slot.data), `.saved-${slot.service.name}`) }] : [];
    });
    if (servers.length < slots.length) return undefined;
    for (const { slot, check } of servers)
      if (!(await passes(slot, `${IS_SMALL} && ${check}`))) return undefined;
    for (const { slot, stop, copy, run, ready } of servers) {
      // Redis writes its data only when it stops, so the size is checked again.
      const isSaved = await passes(slot, `${stop} && ${IS_SMALL} && rm -rf ${copy} && cp -Rp {data} ${copy}`);
      if (!isSaved && (await passes(slot, ready))) return undefined;
      const { status, name, output } = await this.#start(slot, { run, ready, keepsData: true });
      if (status === 'failed')
        throw new Error(`The ${name} did not start again after the \`setup\` step:\n${output}`);
      if (!isSaved) return undefined;
    }
    return async () => {
      for (const { slot, copy, run, ready } of servers) {
        const launch = { run: `cp -Rp ${copy}/. {data} && ${run}`, ready };
        const step = await this.#start(slot, launch).catch(() => undefined);
        this.#options.signal.throwIfAborted();
        if (step?.status !== 'passed') return false;
      }
      return true;
    };
  }

  /** Makes the shared ports lead to these servers again. */
  resume(): void {
    for (const { port } of this.#reserved.slots) renewClaim(port, this.#options.isolation);
  }

  /** One text for each service that was ready and has ended since. */
  async describeEnded(): Promise<string[]> {
    const texts: string[] = [];
    for (const slot of this.#reserved.slots) {
      const command = slot.started?.command;
      if (command === undefined || !(await this.#hasEnded(slot))) continue;
      const output = shortOutput(await command.readOutput());
      texts.push(
        `[The service ${slot.service.name} has ended with exit code ${command.exitCode}. The end of its output:]\n${output}`,
      );
    }
    return texts;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#reserved.slots.map(async ({ started }) => await started?.command.stop()));
  }

  #show(slot: Slot, execute: Execute): Promise<Step> {
    const { service, server } = slot;
    const run = server ? `start ${server.description}` : this.#fill(service.run, slot);
    const described = { name: `service ${service.name}`, run, isGuessed: false };
    return showStep(this.#tooled.display, described, execute);
  }

  async #start(slot: Slot, launch: Launch = slot.service): Promise<Step> {
    const { service, folder } = slot;
    const { user } = this.#reserved;
    const { files } = this.#options.isolation.sandboxOf(folder);
    this.#options.report(preparing(`starts the service ${service.name}`));
    await slot.started?.command.stop();
    slot.started = undefined;
    if (!launch.keepsData) await files.remove(folder);
    await files.makeFolder(folder);
    await files.link(dirname(slot.data), dirname(folder)).catch(() => undefined);
    if (user !== undefined) await chown(folder, user.uid, user.gid);
    const forward = slot.server?.mode === 'own' ? forwardAlias(this.#options.plan, service.name) : '';
    const line = this.#fill(forward + launch.run, slot);
    await using failed = new AsyncDisposableStack();
    const command = failed.use(new Command(line, this.#asServiceUser(slot)));
    command.endWithParent();
    const step = await this.#show(slot, () => this.#untilReady(slot, command, launch.ready));
    if (step.status === 'failed') return step;
    failed.move();
    slot.started = { command, step };
    return step;
  }

  async #untilReady(slot: Slot, command: Command, ready: string): Promise<CommandResult> {
    const { signal, timeoutMs } = this.#options;
    const limitMs = Math.min(timeoutMs, READY_TIMEOUT_MS);
    const endMs = performance.now() + limitMs;
    for (;;) {
      const { exitCode } = command;
      const asked = await this.#askReady(slot, ready);
      if (asked.exitCode === 0 && !exitCode) return resultOf(0, '');
      const fail = async (code: number | null, reason: string) =>
        withNotes({ ...(await command.readOutput()), exitCode: code }, [reason, shortOutput(asked)]);
      // A command such as `pg_ctl start` ends and leaves its server running.
      if (exitCode !== undefined && (exitCode !== 0 || (await command.countProcesses()) === 0))
        return fail(exitCode || 1, `[The service ended with exit code ${exitCode} before it was ready.]`);
      if (performance.now() > endMs)
        return fail(null, `[The service was not ready within ${Math.round(limitMs / 1_000)} s.]`);
      await wait(READY_POLL_MS, undefined, { signal });
    }
  }

  async #askReady(slot: Slot, ready = slot.service.ready): Promise<CommandResult> {
    if (ready === 'port') {
      const isOpen = await this.#options.isolation.sandboxOf(this.#tooled.home).accepts(slot.port);
      return resultOf(isOpen ? 0 : 1, '');
    }
    return await runCommand(this.#fill(ready, slot), this.#context(slot), READY_COMMAND_TIMEOUT_MS);
  }

  async #hasEnded(slot: Slot): Promise<boolean> {
    const exitCode = slot.started?.command.exitCode;
    return exitCode !== undefined && (exitCode !== 0 || (await this.#askReady(slot)).exitCode !== 0);
  }

  #fill(line: string, { port, data, server }: Slot): string {
    const { checkout, home } = this.#tooled;
    const values = { ...this.#reserved.values, port: String(port), data, checkout, home };
    return server
      ? fillPlaceholders(line, { ...values, node: shellWord(process.execPath) })
      : fillPlaceholders(this.withHosts(line), values);
  }

  /** As in a container, a server gets neither the variables nor the programs of the repository. */
  #context({ prefix }: Slot): CommandContext {
    const { commands, home, isolation } = this.#tooled;
    if (prefix === undefined) return commands;
    const base = toolEnvironment(home, isolation);
    const PATH = [...prefix.path, base['PATH']].join(':');
    return { ...commands, environment: { ...base, ...prefix.variables, PATH, LC_ALL: 'C' } };
  }

  #asServiceUser(slot: Slot): CommandContext {
    const context = this.#context(slot);
    if (this.#reserved.user === undefined) return context;
    const { name, launcher } = this.#reserved.user;
    return { ...context, launcher, environment: { ...context.environment, USER: name, LOGNAME: name } };
  }
}

/** Returns a text when the tests would not reach this server. */
async function takeAddress(
  { service: { name }, server, port }: Slot,
  options: EnvironmentOptions,
  held: AsyncDisposableStack,
): Promise<string | undefined> {
  if (server?.mode !== 'shared' && server?.mode !== 'taken') return undefined;
  const claim = server.mode === 'taken' ? 'taken' : await claimPort(server.port, port, options);
  if (typeof claim === 'string')
    return `The tests expect the service ${name} at port ${server.port}, ${PORT_PROBLEMS[claim]}. Or let the tests read {${name}.port} from \`env\` in ${RULES_FILE}.`;
  held.use(claim);
  // The name can lead to another machine, whose data the tests could change.
  const found = server.lostHost ? await lookup(server.lostHost, { all: true }).catch(() => []) : [];
  if (found.every(({ address }) => address === '127.0.0.1' || address === '::1')) return undefined;
  return `The tests expect the service ${name} at the host ${server.lostHost}, which is another machine in this network. Let them read the host from \`env\` in ${RULES_FILE}, or set WHOOSH_SANDBOX=on.`;
}

function shortOutput({ output }: Pick<CommandResult, 'output'>): string {
  return output.slice(-ENDED_OUTPUT_CHARACTERS_MAX).toWellFormed();
}
