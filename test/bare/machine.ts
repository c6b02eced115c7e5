/** Debian's smallest system with git, Node and bubblewrap, and a user without root. Building and entering it needs root. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { cp, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { repositoryRoot } from '@whoosh/servers/paths';

const run = promisify(execFile);
/** git recommends the certificates, and Node needs the last package. */
const PACKAGES = 'git,bubblewrap,ca-certificates,libatomic1';
/** This version runs no script of a dependency by default. */
const NPM = 'npm@12';
const CERTIFICATES = '/etc/ssl/certs/ca-certificates.crt';
const COMMAND_TIMEOUT_MS = 20 * 60_000;
const CHECKOUT = '/opt/whoosh';

export const HOME = '/srv/maria';
export const USER_ID = 1_000;
export const WHOOSH = `node ${CHECKOUT}/packages/launcher/src/main.ts`;

export async function buildMachine(root: string): Promise<void> {
  if (existsSync(join(root, HOME))) return;
  await run('mmdebstrap', ['--quiet', '--variant=minbase', `--include=${PACKAGES}`, 'bookworm', root]);
  for (const file of [CERTIFICATES, '/etc/hosts']) await cp(file, join(root, file), { dereference: true });
  for (const part of ['bin/node', 'include'])
    await cp(join(process.execPath, '../..', part), join(root, 'usr/local', part), { recursive: true });
  await run('npm', ['install', '--global', '--prefix', join(root, 'usr/local'), NPM]);
  await mkdir(join(root, CHECKOUT));
  await run('chroot', [root, 'useradd', '--uid', String(USER_ID), '-md', HOME, 'maria']);
}

/** Runs a script as the user, and returns its standard output. The kernel allows no sandbox after `chroot`, so bubblewrap changes the root. */
export async function runAsUser(
  root: string,
  script: string,
  hidden: readonly string[] = [],
): Promise<string> {
  const args = [
    [
      '--die-with-parent',
      '--bind',
      root,
      '/',
      '--bind',
      '/proc',
      '/proc',
      '--dev',
      '/dev',
      '--ro-bind',
      '/sys',
      '/sys',
    ],
    ['--ro-bind', repositoryRoot, CHECKOUT, '--chdir', HOME],
    ...hidden.map((file) => ['--ro-bind', '/dev/null', file]),
    [
      'setpriv',
      `--reuid=${USER_ID}`,
      `--regid=${USER_ID}`,
      '--clear-groups',
      '--inh-caps=-all',
      '--pdeathsig=TERM',
    ],
    ['sh', '-ec', script],
  ];
  const trusted = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'CURL_CA_BUNDLE', 'PIP_CERT'].filter(
    (name) => process.env[name],
  );
  const env = {
    ...Object.fromEntries(
      Object.entries(process.env).filter(([name]) => /^(?:https?|no)_proxy$/i.test(name)),
    ),
    ...Object.fromEntries(trusted.map((name) => [name, CERTIFICATES])),
    HOME,
    PATH: '/usr/local/bin:/usr/bin:/bin',
    NODE_COMPILE_CACHE: `${HOME}/.cache/node`,
  };
  const child = spawn('bwrap', args.flat(), {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: COMMAND_TIMEOUT_MS,
  });
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  if (child.exitCode !== 0)
    throw new Error(`${script} ended with ${child.exitCode ?? child.signalCode}:\n${output}`);
  return output;
}
