/** An entry of the install cache is a folder with one tar file for the checkout, one for the home folder, and a manifest. */
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { deleteFolder } from '@whoosh/lifecycle';
import * as z from 'zod';
import { UNCONFINED } from '../../isolation/sandbox.ts';
import { runProgram } from '../programs.ts';

export const SIDES = ['checkout', 'home'] as const;
export type Side = (typeof SIDES)[number];

const MANIFEST_FILE = 'manifest.json';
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
  notices: z.array(z.string()),
});
export type Manifest = z.infer<typeof Manifest>;

export interface Entry {
  readonly folder: string;
  readonly manifest: Manifest;
}

/** Undefined when the entry is missing or unfinished. */
export async function readEntry(folder: string): Promise<Entry | undefined> {
  try {
    return {
      folder,
      manifest: Manifest.parse(JSON.parse(await readFile(join(folder, MANIFEST_FILE), 'utf8'))),
    };
  } catch {
    return undefined;
  }
}

export function archiveOf({ folder }: Entry, side: Side): string {
  return join(folder, `${side}.tar`);
}

export async function isDamaged(entry: Entry): Promise<boolean> {
  const lists = SIDES.map((side) =>
    runProgram('tar', ['-tf', archiveOf(entry, side)], { sandbox: UNCONFINED }),
  );
  return (await Promise.allSettled(lists)).some(({ status }) => status === 'rejected');
}

/** Completes an entry. */
export async function writeManifest({ folder, manifest }: Entry): Promise<void> {
  const file = join(folder, MANIFEST_FILE);
  await writeFile(`${file}.new`, JSON.stringify(manifest));
  await rename(`${file}.new`, file);
}

export async function packEntry(folder: string, archive: string, signal: AbortSignal): Promise<void> {
  await runProgram('tar', ['-czf', `${archive}.new`, '-C', folder, ...entryFiles()], {
    sandbox: UNCONFINED,
    signal,
  });
  await rename(`${archive}.new`, archive);
}

export async function unpackEntry(archive: string, folder: string, signal: AbortSignal): Promise<void> {
  await deleteFolder(folder);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await runProgram('tar', ['-xf', archive, '--no-same-owner', '-C', folder, ...entryFiles()], {
    sandbox: UNCONFINED,
    signal,
  });
}

/** The manifest is last, so a cut archive gives an unfinished entry. */
function entryFiles(): string[] {
  return [...SIDES.map((side) => `${side}.tar`), MANIFEST_FILE];
}
