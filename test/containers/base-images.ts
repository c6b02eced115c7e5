/** The images that WHOOSH builds on: from a registry, or built here where none can be reached. */
import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { copyFile, cp, mkdir, mkdtemp, readdir, readFile, rename, rm } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { dockerCommand } from '@whoosh/launcher';
import { giteaBinary, natsServerBinary, type PrintLine, withProgress } from '@whoosh/servers';
import { missingPrograms, PACKAGES } from './engine.ts';

const run = promisify(execFile);
const PULL_TIMEOUT_MS = 300_000;
const BUILD_TIMEOUT_MS = 600_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
const NPM_VERSION = '11.21.3';
/** The last one belongs to Node. */
const DEBIAN_PACKAGES = 'ca-certificates,git,passwd,wget,libatomic1';
const CERTIFICATES = '/etc/ssl/certs/ca-certificates.crt';

const SOURCES = join(import.meta.dirname, 'images');
/** Each run has a new engine, so the built images are kept here, for all checkouts of this user. */
const SAVED = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'whoosh', 'base-images');

const OFFICIAL = {
  node: 'node:26-bookworm-slim',
  nats: 'nats:2.15-alpine',
  postgres: 'postgres:18-bookworm',
  gitea: 'gitea/gitea:1.25.5-rootless',
};
const BUILT_HERE = {
  node: 'local/node:26',
  nats: 'local/nats:2',
  postgres: 'local/postgres:15',
  gitea: 'local/gitea:1',
};
export type BaseImages = typeof OFFICIAL;

/** Names of images that the engine has. With `BASE_IMAGES=build`, no registry is asked. */
export async function baseImages(docker: string, print: PrintLine): Promise<BaseImages> {
  if (await has(docker, BUILT_HERE)) return BUILT_HERE;
  if (process.env['BASE_IMAGES'] !== 'build' && (await pull(docker, print))) return OFFICIAL;
  const archive = join(SAVED, `${await digestInputs()}.tar`);
  if (existsSync(archive)) {
    const load = () => dockerCommand(docker, ['load', '--input', archive], { timeoutMs: BUILD_TIMEOUT_MS });
    await withProgress(`loading the base images from ${archive}`, load, { print });
    return BUILT_HERE;
  }
  await withProgress('building the base image', async () => await buildNodeImage(docker), { print });
  await withProgress(
    'building the images of NATS, PostgreSQL and Gitea',
    async () => await buildServers(docker),
    {
      print,
    },
  );
  await save(docker, archive);
  return BUILT_HERE;
}

/** Covers all that the images are made of, except Debian's packages. */
async function digestInputs(): Promise<string> {
  const hash = createHash('sha256').update(`${process.version} ${process.arch}`);
  const recipes = (await readdir(SOURCES)).toSorted().map((name) => join(SOURCES, name));
  for (const file of [import.meta.filename, CERTIFICATES, ...recipes])
    if (existsSync(file)) hash.update(await readFile(file));
  // A program from conda-forge contains the path of its checkout, so its bytes differ.
  for (const program of [await natsServerBinary(), await giteaBinary()])
    hash.update((await run(program, ['--version'])).stdout);
  return hash.digest('hex').slice(0, 16);
}

/** Replaces older archives, because each has about a gigabyte. */
async function save(docker: string, archive: string): Promise<void> {
  await rm(dirname(archive), { recursive: true, force: true });
  await mkdir(dirname(archive), { recursive: true });
  const args = ['save', '--output', `${archive}.new`, ...Object.values(BUILT_HERE)];
  await dockerCommand(docker, args, { timeoutMs: BUILD_TIMEOUT_MS });
  await rename(`${archive}.new`, archive);
}

async function pull(docker: string, print: PrintLine): Promise<boolean> {
  try {
    for (const image of Object.values(OFFICIAL)) {
      const pulled = async () => await dockerCommand(docker, ['pull', image], { timeoutMs: PULL_TIMEOUT_MS });
      await withProgress(`pulling ${image}`, pulled, { print });
    }
    return true;
  } catch (cause) {
    print(
      `No registry can be reached, so the base images come from this machine. ${String(cause).slice(0, 200)}`,
    );
    return false;
  }
}

async function has(docker: string, images: BaseImages): Promise<boolean> {
  return await dockerCommand(docker, ['image', 'inspect', ...Object.values(images)]).then(
    () => true,
    () => false,
  );
}

/** Debian with the Node that runs this program and its headers, npm, git, and the certificates of this machine. */
async function buildNodeImage(docker: string): Promise<void> {
  const missing = await missingPrograms(['mmdebstrap', 'tar', 'chroot']);
  if (missing.length > 0)
    throw new Error(`missing: ${missing.join(', ')}. On Debian: apt-get install ${PACKAGES}`);
  const root = await mkdtemp(join(tmpdir(), 'whoosh-base-'));
  const command = async (file: string, ...args: string[]) =>
    await run(file, args, { maxBuffer: OUTPUT_BYTES_MAX, timeout: BUILD_TIMEOUT_MS });
  try {
    await command('mmdebstrap', '--variant=apt', `--include=${DEBIAN_PACKAGES}`, 'bookworm', root);
    await copyFile(CERTIFICATES, join(root, CERTIFICATES));
    await copyFile(process.execPath, join(root, 'usr/local/bin/node'));
    await cp(join(process.execPath, '../../include'), join(root, 'usr/local/include'), { recursive: true });
    await command('npm', 'install', '--global', '--prefix', join(root, 'usr/local'), `npm@${NPM_VERSION}`);
    await command('chroot', root, 'useradd', '--uid', '1000', '--create-home', 'node');
    await importImage(docker, root);
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}

async function importImage(docker: string, root: string): Promise<void> {
  const tar = spawn('tar', ['-C', root, '-c', '.'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const change = `ENV NODE_EXTRA_CA_CERTS=${CERTIFICATES}`;
  const load = spawn(docker, ['import', '--change', change, '-', BUILT_HERE.node], {
    stdio: [tar.stdout, 'ignore', 'inherit'],
  });
  const [code] = (await once(load, 'exit')) as [number | null];
  if (code !== 0) throw new Error(`docker import ended with code ${code}`);
}

async function buildServers(docker: string): Promise<void> {
  const context = await mkdtemp(join(tmpdir(), 'whoosh-servers-'));
  const build = async (name: 'nats' | 'postgres' | 'gitea') => {
    const file = join(SOURCES, `${name}.Dockerfile`);
    const args = ['build', '--network', 'host', '--file', file, '--tag', BUILT_HERE[name], context];
    await dockerCommand(docker, [...args, '--build-arg', `NODE_IMAGE=${BUILT_HERE.node}`], {
      env: { ...process.env, DOCKER_BUILDKIT: '1' },
      timeoutMs: BUILD_TIMEOUT_MS,
    });
  };
  try {
    await copyFile(await natsServerBinary(), join(context, 'nats-server'));
    await copyFile(join(SOURCES, 'postgres.sh'), join(context, 'postgres.sh'));
    await copyFile(await giteaBinary(), join(context, 'gitea'));
    await build('nats');
    await build('postgres');
    await build('gitea');
  } finally {
    await rm(context, { recursive: true, force: true });
  }
}
