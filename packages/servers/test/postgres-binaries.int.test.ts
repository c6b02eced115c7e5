import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { findPostgres } from '../src/postgres/postgres-binaries.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const quiet = { print: () => {} };

/** A folder with programs that only print a version. */
async function installation(bin: string, version: string): Promise<string> {
  await mkdir(bin, { recursive: true });
  for (const name of ['postgres', 'initdb'])
    await script(join(bin, name), `echo "${name} (PostgreSQL) ${version}"`);
  return bin;
}

async function script(file: string, body: string): Promise<void> {
  await writeFile(file, `#!/bin/sh\n${body}\n`);
  await chmod(file, 0o755);
}

test('looks in POSTGRES_BIN, in the folders of package managers and on the PATH', async () => {
  await using directory = await temporaryDirectory();
  const at = (...path: string[]): string => join(directory.path, ...path);
  const named = await installation(at('named'), '15.1');
  const cellar = await installation(at('Cellar', '18.6', 'bin'), '18.6');
  await installation(at('lib', '16', 'bin'), '16.2');
  await mkdir(at('opt'));
  // Homebrew and /usr/local/bin link to the real folder.
  await symlink(at('Cellar', '18.6'), at('opt', 'postgresql@18'));
  const onPath = await installation(at('17'), '17.4');
  await mkdir(at('path'));
  await symlink(join(onPath, 'postgres'), at('path', 'postgres'));
  const search = { ...quiet, installations: [at('lib', '*')], cache: at('cache'), sources: [] };
  const env = { PATH: `/nowhere:${at('path')}` };
  expect((await findPostgres({ ...search, env: { ...env, POSTGRES_BIN: named } })).bin).toBe(named);
  expect((await findPostgres({ ...search, env: { PATH: '' } })).bin).toBe(at('lib', '16', 'bin'));
  expect((await findPostgres({ ...search, env })).bin).toBe(onPath);
  const installations = [...search.installations, at('opt', 'postgresql*')];
  expect((await findPostgres({ ...search, env, installations })).bin).toBe(cellar);
});

test('names the servers that do not fit the data, and what to do', async () => {
  await using directory = await temporaryDirectory();
  const bin = await installation(join(directory.path, 'bin'), '15.18');
  const search = { ...quiet, installations: [], cache: join(directory.path, 'cache') };
  const data = { directory: '/data', major: 16 };
  const expected = [
    `  - ${bin}: PostgreSQL 15.18`,
    '  - conda-forge: this project installs only version 18.6 from there',
    'Only PostgreSQL 16 can read the data in /data.',
    'Install PostgreSQL 16 with the package manager of your system, or set POSTGRES_BIN',
    'Or delete the data with `make reset`.',
  ];
  const message = await findPostgres({ ...search, data, env: { PATH: bin } }).catch(String);
  for (const line of expected) expect(message).toContain(line);
  await expect(findPostgres({ ...search, data, env: { POSTGRES_BIN: bin } })).rejects.toThrow(
    `POSTGRES_BIN is ${bin}, which has no usable PostgreSQL:\n  - ${bin}: PostgreSQL 15.18\n`,
  );
  await expect(findPostgres({ ...search, env: { POSTGRES_BIN: '/nowhere' } })).rejects.toThrow(
    '/nowhere: it has no program postgres',
  );
});

test.runIf(process.getuid?.() === 0)(
  'root: rejects programs that PostgreSQL’s user cannot read',
  async () => {
    await using directory = await temporaryDirectory();
    const bin = await installation(join(directory.path, 'private', 'bin'), '18.6');
    await chmod(join(directory.path, 'private'), 0o700);
    const search = { user: { uid: 65_534, gid: 65_534 }, env: { POSTGRES_BIN: bin } };
    await expect(findPostgres(search)).rejects.toThrow('other users cannot read this folder');
    expect((await findPostgres({ env: search.env })).bin).toBe(bin);
  },
);

test('warns once when the installed PostgreSQL comes from a third party', async () => {
  await using directory = await temporaryDirectory();
  const printed: string[] = [];
  const install = async (prefix: string): Promise<void> =>
    void (await installation(join(prefix, 'bin'), '18.7'));
  const search = {
    env: {},
    installations: [],
    cache: directory.path,
    sources: [{ name: 'npm', version: '18.7', warning: 'Built by a third party:', install }] as const,
    data: { directory: '/data', major: 18 },
    print: (line: string) => void printed.push(line),
  };
  const found = await findPostgres(search);
  expect(await findPostgres(search)).toEqual(found);
  expect(printed).toEqual([
    expect.stringMatching(
      /^ {2}! Built by a third party:\n {4}Only PostgreSQL 18 can read the data in \/data/,
    ),
  ]);
});

test('installs PostgreSQL once for several processes, and again after an interruption', async () => {
  await using directory = await temporaryDirectory();
  const at = (...path: string[]): string => join(directory.path, ...path);
  await mkdir(at('path'));
  // Takes the place of the real installer: notes the call, and writes two programs below --prefix.
  await script(
    at('path', 'micromamba'),
    `PATH=/usr/bin:/bin
echo "$*" >> "${at('calls')}"
while [ "$1" != "--prefix" ]; do shift; done
mkdir -p "$2/bin"
printf '#!/bin/sh\\necho "postgres (PostgreSQL) 18.6"\\n' > "$2/bin/postgres"
cp "$2/bin/postgres" "$2/bin/initdb"
chmod +x "$2/bin/postgres" "$2/bin/initdb"`,
  );
  const program = `import { findPostgres } from ${JSON.stringify(join(import.meta.dirname, '../src/postgres/postgres-binaries.ts'))};
    const found = await findPostgres({ cache: ${JSON.stringify(at('cache'))}, print: () => {}, installations: [] });
    console.log(found.origin, found.bin);`;
  const run = async (): Promise<string> => {
    const child = spawn(process.execPath, ['--input-type=module', '-e', program], {
      env: { PATH: at('path') },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    let output = '';
    child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
    await once(child, 'close');
    return output.trim();
  };
  const prefix = at('cache', `postgres-conda-forge-18.6-${process.platform}-${process.arch}`);
  // An interrupted installation left a program that starts, and not the rest.
  await installation(join(prefix, 'bin'), '18.6');
  const found = await Promise.all([run(), run(), run()]);
  expect(new Set(found)).toEqual(new Set([`conda-forge ${join(prefix, 'bin')}`]));
  expect((await readFile(at('calls'), 'utf8')).trim()).toBe(
    `create --yes --quiet --prefix ${prefix} --override-channels --channel conda-forge postgresql=18.6`,
  );
});
