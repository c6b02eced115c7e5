/**
 * `make pack`: compiles the libraries for other projects and the command `whoosh`, one tarball each in `.whoosh/pack`. The repository runs the
 * TypeScript files directly, but Node does not do that inside `node_modules`.
 */
import { execFileSync } from 'node:child_process';
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packedManifest, type SourceManifest } from './packed-manifest.ts';
import { repositoryRoot, stateDirectory } from '@whoosh/launcher';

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
  'cli',
] as const;
// Inside the repository, so that the compiler finds the dependencies.
const out = join(stateDirectory, 'pack');

const versions = new Map<string, string>();
const typesOf: Record<string, string[]> = {};
await rm(out, { recursive: true, force: true });
for (const folder of PACKAGES) {
  const source = join(repositoryRoot, 'packages', folder);
  const target = join(out, folder);
  const manifest = JSON.parse(await readFile(join(source, 'package.json'), 'utf8')) as SourceManifest;
  await mkdir(target, { recursive: true });
  await compile(source, target);
  await writeFile(
    join(target, 'package.json'),
    `${JSON.stringify(packedManifest(manifest, versions), null, 2)}\n`,
  );
  await cp(join(source, 'README.md'), join(target, 'README.md'));
  await cp(join(repositoryRoot, 'LICENSE'), join(target, 'LICENSE'));
  execFileSync('npm', ['pack', '--silent', '--pack-destination', out], { cwd: target });
  versions.set(manifest.name, manifest.version);
  for (const [entryPoint, file] of Object.entries(manifest.exports ?? {})) {
    const types = file.replace('./src/', '').replace(/\.ts$/, '.d.ts');
    typesOf[join(manifest.name, entryPoint)] = [join(target, 'dist', types)];
  }
  console.log(`${manifest.name} ${manifest.version}`);
}
console.log(`tarballs: ${out}`);

async function compile(source: string, target: string): Promise<void> {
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
        paths: typesOf,
        typeRoots: [join(repositoryRoot, 'node_modules', '@types')],
      },
      include: [join(source, 'src')],
      exclude: [join(source, 'src/**/*.test.ts')],
    }),
  );
  execFileSync(join(repositoryRoot, 'node_modules', '.bin', 'tsc'), ['-p', config], { stdio: 'inherit' });
  await rm(config);
}
