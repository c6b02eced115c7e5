/** A cache with one build per state of the sources. Several processes can use it at the same time. */
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { isAlive } from '../system/process-identity.ts';

const NOT_COMPILED = /\.test\.tsx?$/;
const ATTEMPTS_MAX = 3;
/** Agents can outlive the process that started them, and they load code later. */
const UNUSED_KEPT_MS = 10 * 60_000;
/** This folder of a build has one empty file for each process that uses the build, named by its pid. */
const USERS = 'users';

export interface BuildCache {
  /** The checkout. */
  readonly root: string;
  readonly directory: string;
  /** Compiles the sources into the folder. */
  readonly compile: (folder: string) => void;
}

/** Returns the folder with the build of the current sources. It stays as long as this process runs. */
export function useBuild({ root, directory, compile }: BuildCache): string {
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    const digest = digestSources(root);
    const folder = join(directory, digest);
    if (!existsSync(folder)) {
      const unfinished = `${folder}.${process.pid}`;
      try {
        addUser(unfinished);
        compile(unfinished);
        // A file that was saved during the build may or may not be in it.
        if (digestSources(root) !== digest) continue;
        publish(unfinished, folder);
      } finally {
        rmSync(unfinished, { recursive: true, force: true });
      }
    }
    addUser(folder);
    removeUnusedBuilds(directory);
    return folder;
  }
  throw new Error('The sources changed during each attempt to compile them. Try again.');
}

/** Covers the code of all workspaces, the installed packages, and further folders of the checkout. */
export function digestSources(root: string, ...folders: readonly string[]): string {
  // A build names its checkout, so a copy of the checkout needs its own.
  const hash = createHash('sha256').update(root);
  const add = (file: string): void => void hash.update(`\0${file}\0`).update(readFileSync(join(root, file)));
  const addFolder = (folder: string): void => {
    for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
      if (entry.isDirectory()) addFolder(`${folder}/${entry.name}`);
      else if (entry.isFile() && !NOT_COMPILED.test(entry.name)) add(`${folder}/${entry.name}`);
    }
  };
  // npm writes the second file with each installation.
  for (const file of ['package-lock.json', 'node_modules/.package-lock.json', 'tsconfig.base.json']) {
    if (existsSync(join(root, file))) add(file);
  }
  for (const group of ['packages', 'services']) {
    for (const name of readdirSync(join(root, group))) {
      if (!existsSync(join(root, group, name, 'package.json'))) continue;
      add(`${group}/${name}/package.json`);
      if (existsSync(join(root, group, name, 'src'))) addFolder(`${group}/${name}/src`);
    }
  }
  for (const folder of folders) addFolder(folder);
  return hash.digest('hex').slice(0, 16);
}

function publish(unfinished: string, folder: string): void {
  try {
    renameSync(unfinished, folder);
  } catch (cause) {
    // Another process has built the same sources first.
    if (!existsSync(folder)) throw cause;
  }
}

function addUser(folder: string): void {
  mkdirSync(join(folder, USERS), { recursive: true });
  writeFileSync(join(folder, USERS, String(process.pid)), '');
}

function removeUnusedBuilds(directory: string): void {
  for (const name of readdirSync(directory)) {
    const folder = join(directory, name);
    try {
      if (Date.now() - statSync(join(folder, USERS)).mtimeMs < UNUSED_KEPT_MS) continue;
      if (readdirSync(join(folder, USERS)).some((pid) => isAlive(Number(pid)))) continue;
      // The new name keeps other processes from starting a build that is half deleted.
      renameSync(folder, `${folder}.old`);
      rmSync(`${folder}.old`, { recursive: true, force: true });
    } catch {
      // Another process removes it, or it belongs to another user.
    }
  }
}
