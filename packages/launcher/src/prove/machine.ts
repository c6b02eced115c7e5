/** What `whoosh prove` uses of this machine: a work folder, a cache and the sandbox. */
import { mkdir, mkdtemp, readdir, realpath } from 'node:fs/promises';
import { availableParallelism, homedir } from 'node:os';
import { basename, isAbsolute, join } from 'node:path';
import { TURN_MINUTES_DEFAULT } from '@whoosh/agent-profiles';
import { deleteFolder, killProcessesWith } from '@whoosh/lifecycle';
import { integer, readEnv } from '@whoosh/lifecycle/config';
import { openLog } from '@whoosh/lifecycle/telemetry';
import { NoSandbox, workingBubblewrap } from '@whoosh/servers';
import { type PrintLine } from '@whoosh/servers/messages';
import { findRegistryNetworks } from '@whoosh/servers/processes';
import { type CheckoutOptions, RunSlots } from '@whoosh/verifier';
import { Cache, machineSandbox, SandboxSettings } from '@whoosh/workspace';
import { noSandbox, sandboxIsolation, SYSTEM_FOLDERS, TemporaryFolders } from '@whoosh/workspace/isolation';

const Settings = SandboxSettings.extend({
  WHOOSH_AGENT_CACHE_MAX_MIB: integer(5_120, { min: 1 }),
  WHOOSH_AGENT_EXTRA_RUNS_MAX: integer(availableParallelism(), { min: 0 }),
});
const UNCONFINED = 'No sandbox: the install and the checks of this repository run as your user.';
const IN_JOB =
  'The checks use the tools, variables and servers of this job, without a sandbox. `tools` and `services` of `.whoosh.yaml` do not apply.';

interface Wanted {
  readonly checkout: string;
  /** By default, the sandbox is used where it works. */
  readonly sandbox?: boolean | undefined;
  readonly inJob?: boolean | undefined;
  readonly say: PrintLine;
}

export async function openMachine(
  wanted: Wanted,
  resources: AsyncDisposableStack,
): Promise<Omit<CheckoutOptions, 'signal' | 'transcript' | 'onStart'>> {
  const settings = readEnv(Settings, process.env);
  const log = openLog({ service: 'prove', level: 'warn', pretty: true, destination: process.stderr });
  const program = await findSandbox(wanted);
  const root = await openRoot();
  const folder = resources.adopt(await mkdtemp(join(root, `run-${process.pid}-`)), removeRun);
  const temporary = await TemporaryFolders.open(folder, [...SYSTEM_FOLDERS, root], log);
  const ports = new Set(settings.WHOOSH_SANDBOX_PORTS.map(Number));
  // The checkout is hidden, because its ignored files and its git settings can have secrets.
  const backend =
    program &&
    machineSandbox({
      settings: {
        ...settings,
        WHOOSH_SANDBOX_PROGRAM: program,
        WHOOSH_AGENT_EGRESS_NETWORKS: await chooseNetworks(settings, wanted.say),
      },
      privateFolders: [root, wanted.checkout],
      log: log.child({}, { level: 'error' }),
      warn: wanted.say,
    });
  const shared = {
    temporaryFolder: join(folder, 'sandbox-tmp'),
    readable: new Set(settings.WHOOSH_SANDBOX_PATHS),
    ports,
  };
  const isolation = resources.use(
    backend ? sandboxIsolation({ ...shared, backend }, temporary) : noSandbox(temporary),
  );
  const cache = new Cache({
    folder: join(root, 'cache'),
    isShared: true,
    mibMax: settings.WHOOSH_AGENT_CACHE_MAX_MIB,
    log,
  });
  const slots = new RunSlots(
    cache,
    settings.WHOOSH_AGENT_EXTRA_RUNS_MAX,
    isolation.isConfined && ports.size === 0,
  );
  return {
    isolation,
    cache,
    slots,
    folder,
    run: basename(folder),
    timeoutMs: TURN_MINUTES_DEFAULT * 60_000,
    log,
  };
}

async function findSandbox({ sandbox, inJob, say }: Wanted): Promise<string | undefined> {
  if (sandbox === false || inJob) {
    say(inJob ? IN_JOB : UNCONFINED);
    return undefined;
  }
  try {
    const program = await workingBubblewrap({ env: process.env, print: say });
    say('The install and the checks run in the sandbox.');
    return program;
  } catch (cause) {
    if (!(cause instanceof NoSandbox)) throw cause;
    if (sandbox) throw new NoSandbox(cause.message);
    say(`${UNCONFINED} ${cause.message}`);
    return undefined;
  }
}

/** The first run should need no setting behind a package cache. Only the names of registries lead there, unless all hosts are allowed. */
async function chooseNetworks(settings: SandboxSettings, say: PrintLine): Promise<string[]> {
  const { WHOOSH_AGENT_EGRESS: mode, WHOOSH_AGENT_EGRESS_NETWORKS: given } = settings;
  if (mode !== 'packages' || given.length > 0) return given;
  const found = await findRegistryNetworks();
  if (found.length > 0)
    say(`It reaches the package registries at their internal address ${found.join(', ')}.`);
  return found;
}

/** Also removes what killed runs have left. The data folder would not do: on macOS its path has a space, which breaks some builds. */
async function openRoot(): Promise<string> {
  const { XDG_CACHE_HOME: caches = '' } = process.env;
  const root = join(isAbsolute(caches) ? caches : join(homedir(), '.cache'), 'whoosh/prove');
  await mkdir(root, { recursive: true, mode: 0o700 });
  for (const name of await readdir(root)) {
    const pid = /^run-(\d+)-/.exec(name)?.[1];
    if (pid !== undefined && !(await Promise.try(() => process.kill(Number(pid), 0)).catch(() => false)))
      await removeRun(join(root, name));
  }
  return await realpath(root);
}

async function removeRun(folder: string): Promise<void> {
  await killProcessesWith('WHOOSH_RUN', basename(folder));
  await deleteFolder(folder);
}
