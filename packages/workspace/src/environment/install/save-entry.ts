import { createReadStream, lstatSync, readFileSync } from 'node:fs';
import { chmod, lstat, mkdir, readdir, readlink, rename } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { deleteFolder } from '@whoosh/lifecycle';
import { isWithin } from '@whoosh/stdx';
import { WorkspaceError } from '../../workspace-error.ts';
import { spellings } from '../domain/relocation.ts';
import { type SecretMask } from '../domain/secret-mask.ts';
import { layerOf, sealLayer, suitsLayer } from '../layers.ts';
import { type TooledCheckout } from '../tooled-checkout.ts';
import { type Entry, ownTar, type Side, type SideFiles, SIDES, writeManifest } from './entry.ts';
import { git } from './install-key.ts';
import { withParents } from './restore-entry.ts';

/** A larger file is no script or setting, so its paths are not rewritten. */
const TEXT_BYTES_MAX = 32 * 1024 * 1024;
const NAMED_FILES_MAX = 20;
const HOOKS = '.git/hooks';
const FILES_FROM_INPUT = ['--no-recursion', '--null', '-T', '-'];

/** The files of a checkout and its home folder before an install. */
interface Snapshot {
  /** The time of the last change, by the path below each side. */
  readonly files: Readonly<Record<Side, ReadonlyMap<string, number>>>;
  readonly hooksPath: string | undefined;
}

export async function takeSnapshot(tooled: TooledCheckout): Promise<Snapshot> {
  const hooksPath = await readHooksPath(tooled);
  await endProcesses(tooled);
  const times = async (side: Side) => {
    const paths = await listFiles(tooled, side);
    const read = async (path: string) => [path, (await lstat(join(tooled[side], path))).ctimeMs] as const;
    return new Map(await Promise.all(paths.map(read)));
  };
  return { files: { checkout: await times('checkout'), home: await times('home') }, hooksPath };
}

export interface Saving {
  readonly tooled: TooledCheckout;
  readonly before: Snapshot;
  readonly mask: SecretMask;
  readonly folder: string;
  readonly key: string;
  readonly commit: string;
  readonly rewritten: string[];
  /** Those of the entry from which these files come. */
  readonly notices?: readonly string[];
}

interface Found {
  readonly kept: Record<Side, Set<string>>;
  readonly leftOut: string[];
  bytes: number;
}

/** Stores what an install has added since the snapshot. A file that contains a secret is left out and named. The checkout is unusable afterwards. */
export async function saveEntry(saving: Saving): Promise<Entry> {
  const { tooled, before, mask, folder, key, commit, rewritten } = saving;
  await deleteFolder(folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const hooksPath = await readHooksPath(tooled);
  await endProcesses(tooled);
  const found: Found = { kept: { checkout: new Set(), home: new Set() }, leftOut: [], bytes: 0 };
  const checkout = await inspectSide(saving, 'checkout', found);
  const home = await inspectSide(saving, 'home', found);
  const { kept, leftOut, bytes } = found;
  const isLayer =
    (await suitsLayer(tooled.isolation.sandboxOf(tooled.home), bytes)) && (await moveToLayer(saving, found));
  for (const side of isLayer ? [] : SIDES) {
    const args = ['-cf', join(folder, `${side}.tar`), '-C', tooled[side], ...FILES_FROM_INPUT];
    const input = Readable.from([...kept[side]].map((path) => `./${path}\0`).join(''));
    await ownTar(args, { input, signal: tooled.commands.signal });
  }
  const hasHooksPath = hooksPath !== undefined && hooksPath !== before.hooksPath && !mask.isIn(hooksPath);
  const named = leftOut.toSorted().slice(0, NAMED_FILES_MAX).join(', ');
  const more = leftOut.length > NAMED_FILES_MAX ? ` and ${leftOut.length - NAMED_FILES_MAX} more` : '';
  const notice = `These files of the install contain a secret, so other checkouts do not get them: ${mask.mask(named)}${more}.`;
  const { toolchain, prefix } = tooled;
  const notices = [...(saving.notices ?? []), ...(leftOut.length === 0 ? [] : [notice])];
  const hooks = hasHooksPath && { hooksPath };
  const manifest = { key, commit, toolchain, prefix, checkout, home, notices, rewritten, ...hooks };
  await writeManifest(folder, manifest);
  return { folder, isLayer, manifest };
}

/** Returns false when the cache is on another file system. */
async function moveToLayer({ tooled, folder }: Saving, { kept }: Found): Promise<boolean> {
  for (const side of SIDES) await prune(tooled[side], '', new Set([...kept[side]].flatMap(withParents)));
  const layer = layerOf(folder);
  await mkdir(layer);
  try {
    await rename(tooled.checkout, join(layer, 'checkout'));
  } catch {
    await deleteFolder(layer);
    return false;
  }
  await rename(tooled.home, join(layer, 'home'));
  await sealLayer(folder, tooled.commands.signal);
  return true;
}

async function prune(root: string, folder: string, kept: ReadonlySet<string>): Promise<void> {
  for (const entry of await readdir(join(root, folder), { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (!kept.has(path)) await deleteFolder(join(root, path));
    else if (entry.isDirectory()) await prune(root, path, kept);
  }
}

async function inspectSide({ tooled, before, mask }: Saving, side: Side, found: Found): Promise<SideFiles> {
  const root = tooled[side];
  const known = before.files[side];
  const seen = (path: string): string => tooled.isolation.sandboxOf(root).translate(path);
  const folders = [tooled.checkout, tooled.home, tooled.prefix ?? []].flat().map(seen);
  const names = [...new Set(folders.flatMap(spellings))];
  const saved: SideFiles = { folder: seen(root), roots: [], texts: [], links: [] };
  const inspect = async (path: string) => {
    const file = join(root, path);
    const status = lstatSync(file);
    // Some tools make their folders read-only. Then nobody can add to them or delete them.
    if (status.isDirectory() && (status.mode & 0o700) !== 0o700) await chmod(file, status.mode | 0o700);
    // The repository decides the content of a tracked file.
    const mayChange = side === 'home' || path.startsWith(`${HOOKS}/`);
    if (known.has(path) && (!mayChange || status.isDirectory() || known.get(path) === status.ctimeMs)) return;
    const target = status.isSymbolicLink() ? await readlink(file) : '';
    const content = status.isFile() && status.size <= TEXT_BYTES_MAX ? readFileSync(file) : undefined;
    const hasSecret =
      mask.matchLengthMax > 0 &&
      status.isFile() &&
      (content === undefined ? await containsSecret(file, mask) : mask.isIn(content.toString()));
    if (hasSecret || mask.isIn(`${path}\n${target}`)) {
      found.leftOut.push(side === 'home' ? `~/${path}` : path);
      return;
    }
    found.kept[side].add(path);
    found.bytes += status.size;
    if (known.has(dirname(path)) || dirname(path) === '.') saved.roots.push(path);
    if (content?.includes(0) === false && names.some((name) => content.includes(name)))
      saved.texts.push(path);
    if (target === '') return;
    const absolute = resolve(dirname(seen(file)), target);
    const staysValid = !target.startsWith('/') && isWithin(absolute, saved.folder);
    if (!staysValid && (target !== absolute || folders.some((one) => isWithin(absolute, one)))) {
      saved.links.push([path, absolute]);
    }
  };
  for (const path of await listFiles(tooled, side)) {
    await inspect(path);
    // Synchronous reads need far less processor time, but timers must still run.
    await setImmediate();
    tooled.commands.signal.throwIfAborted();
  }
  return saved;
}

/** The verifier reads these many files itself. It follows no link, and afterwards nothing can put a link in the place of a file. */
async function endProcesses(tooled: TooledCheckout): Promise<void> {
  await tooled.isolation.sandboxOf(tooled.checkout).stop();
  for (const folder of [tooled.checkout, tooled.home])
    if (!(await lstat(folder)).isDirectory())
      throw new WorkspaceError(`The install has replaced the folder ${folder}.`);
}

/** Each folder comes before its content. Sockets, temporary files and git's own files are left out. */
async function listFiles(tooled: TooledCheckout, side: Side): Promise<string[]> {
  const paths: string[] = [];
  const visit = async (folder: string): Promise<void> => {
    for (const entry of await readdir(join(tooled[side], folder), { withFileTypes: true })) {
      const path = join(folder, entry.name);
      const isSkipped = side === 'home' ? path === 'tmp' : folder === '.git' && path !== HOOKS;
      if (isSkipped || !(entry.isFile() || entry.isDirectory() || entry.isSymbolicLink())) continue;
      paths.push(path);
      if (entry.isDirectory()) await visit(path);
    }
  };
  await visit('');
  return paths;
}

async function containsSecret(file: string, mask: SecretMask): Promise<boolean> {
  let text = '';
  for await (const chunk of createReadStream(file, 'utf8') as AsyncIterable<string>) {
    text = text.slice(-mask.matchLengthMax) + chunk;
    if (mask.isIn(text)) return true;
  }
  return false;
}

async function readHooksPath(tooled: TooledCheckout): Promise<string | undefined> {
  // git fails when the setting is missing.
  return (await git(tooled, ['config', '--local', 'core.hooksPath']).catch(() => undefined))?.trimEnd();
}
