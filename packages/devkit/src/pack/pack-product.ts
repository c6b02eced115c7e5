/** The tarball of WHOOSH. It has the same files as an installation from the git address. */
import { globSync } from 'node:fs';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { buildProduct } from './build-product.ts';
import { npmPack, writeManifest } from './npm-pack.ts';

const PUBLISHED_FIELDS = [
  'name',
  'version',
  'private',
  'description',
  'license',
  'type',
  'bin',
  'files',
  'engines',
];

interface RootManifest extends Readonly<Record<string, unknown>> {
  readonly files: readonly string[];
  readonly scripts: { readonly postinstall: string };
}

/** Returns the path of the tarball in `out`. */
export async function packProduct(out: string): Promise<string> {
  const folder = join(out, 'whoosh');
  const root = JSON.parse(await readFile(join(repositoryRoot, 'package.json'), 'utf8')) as RootManifest;
  await buildProduct(join(folder, 'dist'));
  const copied = ['LICENSE', 'README.md', ...root.files.filter((pattern) => pattern !== 'dist')];
  for (const file of globSync(copied, { cwd: repositoryRoot })) {
    await cp(join(repositoryRoot, file), join(folder, file));
  }
  await writeManifest(folder, {
    ...Object.fromEntries(PUBLISHED_FIELDS.map((field) => [field, root[field]])),
    scripts: { postinstall: root.scripts.postinstall },
  });
  return await npmPack(folder, out);
}
