/** An entry of the install cache has a manifest, and the files of the checkout and the home folder: as a layer, or else as two tar files. */
import { existsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { type Writable } from 'node:stream';
import { deleteFolder } from '@whoosh/lifecycle';
import * as z from 'zod';
import { readJsonFile, replaceFile } from '../../cache/json-file.ts';
import { type Cache, type CacheEntry } from '../../cache/cache.ts';
import { UNCONFINED } from '../../isolation/sandbox.ts';
import { hasIntactLayer, layerOf } from '../layers.ts';
import { type ProgramOptions, runProgram } from '../programs.ts';

export const SIDES = ['checkout', 'home'] as const;
export type Side = (typeof SIDES)[number];

const MANIFEST_FILE = 'manifest.json';
/** The manifest is last, so a cut archive gives an unfinished entry. */
const ENTRY_FILES = [...SIDES.map((side) => `${side}.tar`), MANIFEST_FILE];
const RelativePath = z
  .string()
  .refine((path) => path.split('/').every((part) => !['', '.', '..'].includes(part)));

const SideFiles = z.object({
  /** The folder in which the install ran. */
  folder: z.string(),
  /** The topmost new files and folders. */
  roots: z.array(RelativePath),
  /** The text files that name one of the folders of the install. */
  texts: z.array(RelativePath),
  /** The symbolic links into one of these folders, with their absolute targets. */
  links: z.array(z.tuple([RelativePath, z.string()])),
});
export type SideFiles = z.infer<typeof SideFiles>;

const Manifest = z.object({
  key: z.string(),
  commit: z.string().regex(/^[0-9a-f]+$/),
  toolchain: z.string(),
  prefix: z.string().optional(),
  checkout: SideFiles,
  home: SideFiles,
  hooksPath: z.string().optional(),
  /** The tracked files of the key that the install has changed. The entry does not have these changes. */
  rewritten: z.array(RelativePath).optional(),
  notices: z.array(z.string()),
});
type Manifest = z.infer<typeof Manifest>;

export interface Entry {
  readonly folder: string;
  readonly manifest: Manifest;
  readonly isLayer: boolean;
}

/** Releases that know only tar files use the bare key. They would delete a layer as damaged. */
export function useSlot(cache: Cache, key: string): Promise<CacheEntry> {
  return cache.use('install', `2 ${key}`);
}

/** Undefined when the entry is missing or unfinished, or its layer is damaged. */
export async function readEntry(folder: string, signal: AbortSignal): Promise<Entry | undefined> {
  const manifest = await readJsonFile(join(folder, MANIFEST_FILE), Manifest);
  const isLayer = existsSync(layerOf(folder));
  if (manifest === undefined || (isLayer && !(await hasIntactLayer(folder, signal)))) return undefined;
  return { folder, manifest, isLayer };
}

/** Packs one side of a layer into a file or a stream. */
export async function packSide(
  { folder }: Entry,
  side: Side,
  to: string | Writable,
  signal: AbortSignal,
): Promise<void> {
  // Of two hard links, the first has the content. By name, that is the download, and not the installed file that a copy may leave out.
  const isFile = typeof to === 'string';
  const args = ['--sort=name', '-cf', isFile ? to : '-', '-C', join(layerOf(folder), side), '.'];
  await ownTar(args, { signal, ...(!isFile && { output: to }) });
}

export function archiveOf({ folder }: Entry, side: Side): string {
  return join(folder, `${side}.tar`);
}

export async function isDamaged(entry: Entry): Promise<boolean> {
  if (entry.isLayer) return false;
  const lists = SIDES.map((side) => ownTar(['-tf', archiveOf(entry, side)]));
  return (await Promise.allSettled(lists)).some(({ status }) => status === 'rejected');
}

/** Completes an entry. */
export async function writeManifest(folder: string, manifest: Manifest): Promise<void> {
  await replaceFile(join(folder, MANIFEST_FILE), JSON.stringify(manifest));
}

export async function packEntry(entry: Entry, archive: string, signal: AbortSignal): Promise<void> {
  const { folder, isLayer } = entry;
  for (const side of isLayer ? SIDES : []) await packSide(entry, side, archiveOf(entry, side), signal);
  await ownTar(['-czf', `${archive}.new`, '-C', folder, ...ENTRY_FILES], { signal });
  await rename(`${archive}.new`, archive);
}

export async function unpackEntry(archive: string, folder: string, signal: AbortSignal): Promise<void> {
  await deleteFolder(folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await ownTar(['-xf', archive, '--no-same-owner', '-C', folder, ...ENTRY_FILES], { signal });
}

/** Runs tar outside of any sandbox, so no process of a repository may be able to change its files. */
export function ownTar(args: string[], options: Omit<ProgramOptions, 'sandbox'> = {}): Promise<string> {
  return runProgram('tar', args, { ...options, sandbox: UNCONFINED });
}
