/** The folder that a command works on, and its settings. */
import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { dataFolder, SAMPLE_DATA } from '@whoosh/cli/data-folder';
import { readTextFile } from '@whoosh/lifecycle/config';
import { loadEnvironment } from '@whoosh/servers/files';
import { useSpelling } from '@whoosh/servers/messages';
import { inCheckout, repositoryRoot, stateDirectory } from '@whoosh/servers/paths';
import { runningSupervisor, runStateFile } from '@whoosh/servers/processes';
import { hasSampleData } from '../run/data-directory.ts';
import { absolutePaths, NAMES_REAL_SERVERS } from './variables.ts';

export interface HomeOptions {
  /** The make targets set it. They use `.whoosh` and `.env` of the checkout. */
  readonly checkout?: boolean | undefined;
  readonly sample?: boolean | undefined;
}

export interface Home {
  readonly directory: string;
  readonly settingsFile: string;
  readonly isCheckout: boolean;
  readonly isSample: boolean;
}

export async function findHome({ checkout = false, sample = false }: HomeOptions): Promise<Home> {
  useSpelling(checkout ? 'make' : sample ? 'sample' : 'whoosh');
  if (checkout) {
    const settingsFile = inCheckout('.env');
    const directory = resolve(loadEnvironment([settingsFile])['DEV_DIRECTORY'] || stateDirectory);
    return { directory, settingsFile, isCheckout: true, isSample: false };
  }
  const root = dataFolder(process.env);
  // The folder of `make run-dev` has its sample beside the other data.
  const directory = sample && !(await hasSampleData(root)) ? join(root, SAMPLE_DATA) : root;
  return { directory, settingsFile: join(directory, 'settings.env'), isCheckout: false, isSample: sample };
}

export async function isAtWork({ directory }: Home): Promise<boolean> {
  return (await runningSupervisor(runStateFile(directory))) !== undefined;
}

/** For commands about the running WHOOSH: when only the sample runs, they mean it. */
export async function findRunningHome(options: HomeOptions): Promise<Home> {
  const home = await findHome(options);
  if (home.isCheckout || home.isSample || (await isAtWork(home))) return home;
  const sample = await findHome({ sample: true });
  return (await isAtWork(sample)) ? sample : await findHome(options);
}

/** Adds the settings file to the environment of this process. Its relative paths begin at the data folder. */
export function loadSettings(home: Home): NodeJS.ProcessEnv {
  const { env } = process;
  if (home.isCheckout) return env;
  const hadCertificates = Boolean(env['NODE_EXTRA_CA_CERTS']);
  Object.assign(env, absolutePaths(env, process.cwd()));
  loadEnvironment([home.settingsFile]);
  Object.assign(env, absolutePaths(env, home.directory));
  if (home.isSample) for (const name of Object.keys(env)) if (NAMES_REAL_SERVERS.test(name)) delete env[name];
  env['DEV_DIRECTORY'] = home.directory;
  env['DEV_SAMPLE'] = String(home.isSample);
  // Node reads this variable only when it starts.
  const certificates = env['NODE_EXTRA_CA_CERTS'];
  if (certificates && !hadCertificates)
    setDefaultCACertificates([...getCACertificates(), readTextFile(certificates)]);
  return env;
}

/** Creates the private data folder, and a settings file that explains itself. */
export async function createHome({ directory, settingsFile }: Home): Promise<void> {
  // For root, PostgreSQL runs as another user, who must be able to pass through.
  const mode = process.getuid?.() === 0 ? 0o711 : 0o700;
  try {
    // Folders above the data folder, such as `~/.local`, keep the usual mode.
    await mkdir(dirname(dataFolder(process.env)), { recursive: true });
    await mkdir(directory, { recursive: true, mode });
    // A folder with other files can be one that the user shares on purpose.
    const names = await readdir(directory);
    if (names.every((name) => ['cache', SAMPLE_DATA].includes(name))) await chmod(directory, mode);
    await mkdir(join(directory, 'secrets'), { recursive: true, mode: 0o700 });
    if (existsSync(settingsFile)) return;
    const text = `# Settings of WHOOSH, one NAME=value per line. \`whoosh up\` applies them. The environment has priority.
# ${join(repositoryRoot, '.env.example')} explains all of them.
#WHOOSH_BUDGET_TASK=5
#WHOOSH_BUDGET_TOTAL=500
`;
    await writeFile(settingsFile, text, { mode: 0o600 });
  } catch (cause) {
    throw new Error(`The data folder ${directory} cannot be written. WHOOSH_HOME chooses another one`, {
      cause,
    });
  }
}
