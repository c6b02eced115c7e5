/**
 * Finds or installs the Node that runs an installed WHOOSH. It comes from the npm package that the lock file pins. That package is no
 * dependency, because npm would link its `node` into `node_modules/.bin`, where it replaces the user's Node in all scripts of the project.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';

/** `whoosh prove` runs in the CI jobs of other projects, whose Node can be older than ours. */
const NODE_MAJOR_MIN = 20;
const STEP_TIMEOUT_MS = 60 * 60_000;
const platform = `${process.platform}-${process.arch}`;

/** The message says what the user can do. */
export class CannotStart extends Error {}

export function userCache() {
  const given = process.env.XDG_CACHE_HOME ?? '';
  const usual = join(homedir(), process.platform === 'darwin' ? 'Library/Caches' : '.cache');
  return join(isAbsolute(given) ? given : usual, 'whoosh');
}

/** Order: this Node if it is new enough, the one in the package, the one in the user's cache. The last one is installed if needed. */
export function findNode(root) {
  const wanted = wantedNode(root);
  if (wanted === undefined) return process.execPath;
  const [inPackage, inCache] = [root, userCache()].map((folder) => nodeBelow(folder, wanted));
  if (existsSync(inPackage)) return inPackage;
  if (!existsSync(inCache)) install(wanted, inCache);
  return inCache;
}

export function installNodeInPackage(root) {
  const wanted = wantedNode(root);
  if (wanted !== undefined && !existsSync(nodeBelow(root, wanted))) install(wanted, nodeBelow(root, wanted));
}

/** The pinned package for this machine. Undefined when the running Node is new enough. */
function wantedNode(root) {
  const { node } = JSON.parse(readFileSync(join(root, 'dist/package.json'), 'utf8'));
  // The newest package differs between the platforms.
  const { version } = node[platform] ?? Object.values(node)[0];
  if (process.versions.node.localeCompare(version, 'en', { numeric: true }) >= 0) return undefined;
  if (Number.parseInt(process.versions.node, 10) < NODE_MAJOR_MIN)
    throw new CannotStart(`This is Node ${process.versions.node}. Install Node ${NODE_MAJOR_MIN} or newer.`);
  if (platform in node) return node[platform];
  throw new CannotStart(`WHOOSH brings no Node for ${platform}. Install Node ${version} or newer.`);
}

function nodeBelow(folder, { version }) {
  return join(folder, `node-${version}-${platform}`, 'bin', 'node');
}

function install({ name, version, integrity }, program) {
  const folder = dirname(dirname(program));
  console.error(`Installing Node ${version} for WHOOSH in ${folder}. Your own Node stays as it is.`);
  let work;
  try {
    mkdirSync(dirname(folder), { recursive: true });
    work = mkdtempSync(`${folder}.download-`);
    const options = ['--loglevel=error', '--prefer-offline', '--dry-run=false', '--pack-destination', work];
    run('npm', ['pack', `${name}@${version}`, ...options], dirname(folder));
    const archive = join(work, readdirSync(work)[0]);
    const found = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`;
    if (found !== integrity) throw new Error(`the checksum of ${name} is ${found}, expected ${integrity}`);
    run('tar', ['-xzf', archive, 'package/bin/node', 'package/LICENSE'], work);
    const unpacked = join(work, 'package');
    for (const path of ['.', 'bin', 'bin/node']) chmodSync(join(unpacked, path), 0o755);
    run(join(unpacked, 'bin/node'), ['--version'], work);
    // The complete folder appears at once, so another command never starts half a program.
    renameSync(unpacked, folder);
  } catch (cause) {
    if (existsSync(program)) return;
    throw new CannotStart(
      `Node ${version} was not installed: ${cause.message}\nTry again, or install Node ${version} or newer yourself.`,
    );
  } finally {
    if (work !== undefined) rmSync(work, { recursive: true, force: true });
  }
}

function run(program, args, cwd) {
  const { status, stderr, error } = spawnSync(program, args, {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: STEP_TIMEOUT_MS,
  });
  if (status !== 0) throw new Error(`${program} failed: ${error?.message ?? stderr.trim()}`);
}
