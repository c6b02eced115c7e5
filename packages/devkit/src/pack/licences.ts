/** The licences of the dependencies whose code is in the package. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';

const LICENCE_FILE = /^(?:licen[cs]e|copying|notice)/i;

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
}

/** @param folders of the dependencies, relative to the repository */
export async function licenceTexts(folders: readonly string[]): Promise<string> {
  const sections = await Promise.all(folders.map((folder) => section(join(repositoryRoot, folder))));
  const header =
    'This package contains the following software. The source of each is the npm package of that name and version.';
  return [header, ...new Set(sections.toSorted())].join(`\n\n${'='.repeat(80)}\n`);
}

async function section(folder: string): Promise<string> {
  const { name, version, license } = JSON.parse(
    await readFile(join(folder, 'package.json'), 'utf8'),
  ) as Manifest;
  const files = (await readdir(folder, { withFileTypes: true })).filter(
    (entry) => entry.isFile() && LICENCE_FILE.test(entry.name),
  );
  if (files.length === 0 && license === undefined) throw new Error(`${name} ${version} names no licence.`);
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file.name), 'utf8')));
  return [`${name} ${version}${license === undefined ? '' : ` (${license})`}`, ...texts].join('\n\n').trim();
}
