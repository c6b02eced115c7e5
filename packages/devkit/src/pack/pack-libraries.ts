/** Compiles the libraries for other projects. The repository runs the TypeScript files directly, but Node does not do that inside `node_modules`. */
import { execFile } from 'node:child_process';
import { cp, mkdir, readFile, rm, writeFile, glob } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { commitOfCheckout } from '@whoosh/cli/version';
import { repositoryRoot } from '@whoosh/servers/paths';
import { npmPack, writeManifest } from './npm-pack.ts';
import {
  bundlingManifest,
  packedManifest,
  type PackedManifest,
  type SourceManifest,
} from './packed-manifest.ts';

/** The client contains this package, which has no tarball and no public surface of its own. */
const ONLY_BUNDLED = 'pull-request-text';
/** In the order of their dependencies. */
const PACKAGES = [
  'hlc-ts',
  'raft-ts',
  'stdx',
  'contracts',
  'nats-connect',
  'beat-rules',
  'beat-signatures',
  'backbeat-sdk',
  ONLY_BUNDLED,
  'cli',
] as const;
/** These install alone: they contain our other packages that they need. Released programs import those from their own tarballs. */
const SELF_CONTAINED: readonly string[] = ['backbeat-sdk', 'cli'];
/** In the repository, the launcher has the command `whoosh`. The client's tarball keeps its own. */
const COMMANDS: Readonly<Record<string, Pick<SourceManifest, 'bin'>>> = {
  cli: { bin: { whoosh: './src/main.ts' } },
};

interface Library {
  readonly folder: string;
  readonly manifest: PackedManifest;
}

/**
 * Returns the paths of the tarballs.
 *
 * @param out a folder inside the repository, so that the compiler finds the dependencies
 */
export async function packLibraries(out: string): Promise<string[]> {
  const libraries: Library[] = [];
  const tarballs: string[] = [];
  for (const name of PACKAGES) {
    const source = join(repositoryRoot, 'packages', name);
    const folder = join(out, name);
    const versions = new Map(libraries.map(({ manifest }) => [manifest.name, manifest.version]));
    const text = await readFile(join(source, 'package.json'), 'utf8');
    const manifest = packedManifest({ ...(JSON.parse(text) as SourceManifest), ...COMMANDS[name] }, versions);
    await mkdir(folder, { recursive: true });
    await compile(source, folder, libraries);
    for await (const file of glob(['README.md', '{src,test}/**/README.md'], { cwd: source }))
      await cp(join(source, file), join(folder, file));
    await cp(join(repositoryRoot, 'LICENSE'), join(folder, 'LICENSE'));
    const isAlone = SELF_CONTAINED.includes(name);
    const written = isAlone ? await bundleParts({ folder, manifest }, libraries) : manifest;
    await writeManifest(folder, { ...written, gitHead: commitOfCheckout() });
    if (name !== ONLY_BUNDLED) tarballs.push(await npmPack(folder, out));
    libraries.push({ folder, manifest });
  }
  return tarballs;
}

/** Copies our packages that the library needs into it, and returns its new manifest. */
async function bundleParts({ folder, manifest }: Library, others: readonly Library[]): Promise<object> {
  const bundling = bundlingManifest(
    manifest,
    others.map((other) => other.manifest),
  );
  for (const part of others.filter((other) => bundling.bundleDependencies.includes(other.manifest.name))) {
    const target = join(folder, 'node_modules', part.manifest.name);
    await cp(part.folder, target, { recursive: true });
    // npm would expect the dependencies of a bundled package in the tarball too, and would not install them.
    await writeManifest(target, { ...part.manifest, dependencies: {} });
  }
  return bundling;
}

async function compile(source: string, target: string, others: readonly Library[]): Promise<void> {
  const types = others.flatMap(({ folder, manifest }) =>
    Object.entries(manifest.exports).map(([entry, { types }]) => [
      join(manifest.name, entry),
      [join(folder, types)],
    ]),
  );
  const config = join(target, 'tsconfig.json');
  await writeFile(
    config,
    JSON.stringify({
      extends: join(repositoryRoot, 'tsconfig.base.json'),
      compilerOptions: {
        noEmit: false,
        declaration: true,
        rewriteRelativeImportExtensions: true,
        rootDir: join(source, 'src'),
        outDir: join(target, 'dist'),
        paths: Object.fromEntries(types),
        typeRoots: [join(repositoryRoot, 'node_modules', '@types')],
      },
      include: [join(source, 'src')],
      exclude: [join(source, 'src/**/*.test.ts')],
    }),
  );
  await promisify(execFile)(join(repositoryRoot, 'node_modules', '.bin', 'tsc'), ['-p', config]);
  await rm(config);
}
