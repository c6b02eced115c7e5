/** What `prepare.sh` does for `npm install --global` and for contributors. A script stands in for the compiler, which takes a minute. */
import { existsSync } from 'node:fs';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repositoryRoot } from '@whoosh/servers/paths';
import { expect, test } from 'vitest';
import { createUserAccount } from './user-account.ts';

const COPIED = [
  'packages/devkit/prepare.sh',
  'packages/launcher/whoosh.mjs',
  'packages/launcher/find-node.mjs',
];
const COMPILER = `mkdir -p dist/packages/launcher/src
touch dist/packages/launcher/src/main.js
echo '{ "node": { "any": { "version": "20.0.0" } } }' > dist/package.json
`;

test('only an installation from the git address compiles, and a global one outlasts the clone of npm', async () => {
  await using user = await createUserAccount();
  const checkout = join(user.home, 'checkout');
  for (const file of COPIED) await cp(join(repositoryRoot, file), join(checkout, file));
  await writeFile(join(checkout, 'packages/devkit/with-packages.sh'), COMPILER);
  const manifest = JSON.parse(await readFile(join(repositoryRoot, 'package.json'), 'utf8')) as object;
  await writeFile(
    join(checkout, 'package.json'),
    JSON.stringify({ ...manifest, devDependencies: {}, overrides: {} }),
  );
  await user.give(checkout);
  await user.run(
    checkout,
    'sh',
    '-c',
    'git init && git add . && git -c user.name=a -c user.email=a@localhost commit -m a',
  );

  await user.run(checkout, 'npm', 'install');
  expect(existsSync(join(checkout, 'dist'))).toBe(false);
  await expect(user.run(checkout, 'packages/launcher/whoosh.mjs')).rejects.toThrow('has no compiled code');

  await user.run('.', 'npm', 'install', '--global', `git+${pathToFileURL(checkout).href}`);
  expect(await user.run('.', 'whoosh', '--print-node')).toMatch(/\/node\n$/);
});
