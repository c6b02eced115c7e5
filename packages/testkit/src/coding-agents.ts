import { execFile } from 'node:child_process';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { cacheDirectory, withFileLock } from '@whoosh/devkit';

/** The packages of real coding agents, and the official SDKs of the providers. They are large, so the repository does not depend on them. */
const NPM_PACKAGES = {
  claude: ['@agentclientprotocol/claude-agent-acp@0.101.0'],
  pi: ['@earendil-works/pi-coding-agent@1.9.1', 'pi-acp@0.0.34'],
  qwen: ['@qwen-code/qwen-code@0.24.4'],
  gemini: ['@google/gemini-cli@0.72.0'],
  opencode: ['opencode-ai@1.19.5'],
  codex: ['@agentclientprotocol/codex-acp@2.13.0'],
  'provider-sdks': ['@anthropic-ai/sdk@1.25.0', 'openai@7.59.0', '@google/genai@3.6.1'],
} as const satisfies Readonly<Record<string, readonly string[]>>;

const PYPI_PACKAGES = {
  openhands: ['openhands==1.16.0'],
  aider: ['aider-chat==0.86.2'],
} as const satisfies Readonly<Record<string, readonly string[]>>;

const PACKAGES = { ...NPM_PACKAGES, ...PYPI_PACKAGES };

export type TestAgentName = Exclude<keyof typeof PACKAGES, 'provider-sdks'>;
export const TEST_AGENT_NAMES = Object.keys(PACKAGES).filter(
  (name): name is TestAgentName => name !== 'provider-sdks',
);

const UV = 'uv==0.13.8';
const PYTHON_VERSION = '3.12';

const OUTPUT_BYTES_MAX = 16 * 1024 * 1024;
const INSTALL_TIMEOUT_MS = 10 * 60_000;

/** Installs a coding agent once and returns the folder of its programs for the PATH. */
export async function installCodingAgent(name: keyof typeof PACKAGES): Promise<string> {
  const folder = join(cacheDirectory, 'coding-agents', name);
  const marker = join(folder, 'installed');
  const wanted = PACKAGES[name].join(' ');
  const isPython = name in PYPI_PACKAGES;
  const isInstalled = async () => (await readFile(marker, 'utf8').catch(() => '')) === wanted;
  if (!(await isInstalled())) {
    await withFileLock(`${folder}.lock`, async () => {
      if (await isInstalled()) return;
      await rm(folder, { recursive: true, force: true });
      await mkdir(folder, { recursive: true });
      await (isPython ? installFromPypi : installFromNpm)(folder, PACKAGES[name]).catch((cause: unknown) => {
        throw new Error(
          `${wanted} cannot be installed. The first test with a real coding agent needs access to ${isPython ? 'PyPI, and a Python with venv' : 'the npm registry'}.`,
          { cause },
        );
      });
      await writeFile(`${marker}.new`, wanted);
      await rename(`${marker}.new`, marker);
    });
  }
  if (isPython) return join(folder, 'bin');
  // The script that links this program to the one of the platform did not run.
  const programs = name === 'opencode' ? `opencode-${process.platform}-${process.arch}/bin` : '.bin';
  return join(folder, 'node_modules', programs);
}

/** Without running the scripts of the packages. */
async function installFromNpm(folder: string, packages: readonly string[]): Promise<void> {
  // The option --prefix would hide the global settings of npm, such as a certificate.
  await writeFile(join(folder, 'package.json'), '{ "private": true }\n');
  const options = ['--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline'];
  await run('npm', ['install', ...options, ...packages], folder);
}

/** Into virtual environments: one for the installer, because it is much faster than pip, and one for the agent. */
async function installFromPypi(folder: string, packages: readonly string[]): Promise<void> {
  const installer = join(folder, 'installer');
  await run('python3', ['-m', 'venv', installer], folder);
  await run(join(installer, 'bin/pip'), ['install', '--quiet', UV], folder);
  const uv = join(installer, 'bin/uv');
  await run(uv, ['venv', '--quiet', '--allow-existing', '--python', PYTHON_VERSION, folder], folder);
  await run(uv, ['pip', 'install', '--quiet', '--python', folder, ...packages], folder);
}

async function run(program: string, args: readonly string[], cwd: string): Promise<void> {
  await promisify(execFile)(program, args, {
    cwd,
    // pyenv starts only the versions that are named here.
    env: { PYENV_VERSION: PYTHON_VERSION, ...process.env, PATH: pathOfMachine(process.env['PATH'] ?? '') },
    maxBuffer: OUTPUT_BYTES_MAX,
    timeout: INSTALL_TIMEOUT_MS,
  });
}

/** npm reads its global settings beside the node that runs it. The node of this repository has none. */
function pathOfMachine(path: string): string {
  return path
    .split(delimiter)
    .filter((folder) => !folder.endsWith(join('node_modules', '.bin')))
    .join(delimiter);
}
