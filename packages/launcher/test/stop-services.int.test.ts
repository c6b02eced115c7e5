import { chmod, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { temporaryDirectory } from '@whoosh/servers/testing';
import { expect, test } from 'vitest';
import { stopServices } from '../src/backup/stop-services.ts';

const SERVICES = ['gateway', 'monitor', 'composer', 'council', 'orchestrator', 'reverb'];
/** Takes the place of Docker: each service has a file with its size. */
const DOCKER = `#!/bin/sh
cd "$(dirname "$0")"
case "$2" in
  inspect) cat shop_* ;;
  scale) echo "$3" > "\${3%=*}" ;;
esac
`;

const sizes = (size: number) => SERVICES.map((service) => `shop_${service}=${size}\n`);

test('after an interrupted restore, the next one starts the services with their size', async () => {
  await using directory = await temporaryDirectory();
  const docker = join(directory.path, 'docker');
  await writeFile(docker, DOCKER);
  await chmod(docker, 0o755);
  const files = SERVICES.map((service) => join(directory.path, `shop_${service}`));
  const read = () => Promise.all(files.map((file) => readFile(file, 'utf8')));
  const deploy = (size: number) =>
    Promise.all(files.map((file, at) => writeFile(file, sizes(size)[at] ?? '')));
  const options = {
    docker,
    stack: 'shop',
    sizesFile: join(directory.path, 'state', 'stopped.json'),
    print: () => undefined,
  };
  await deploy(2);
  // The process ends here, so nothing starts the services.
  await stopServices(options);
  expect(await read()).toEqual(sizes(0));

  // The next one fails before it changes anything. The data is still incomplete.
  await (await stopServices(options)).undo();
  expect(await read()).toEqual(sizes(0));

  await (await stopServices(options)).start();
  expect(await read()).toEqual(sizes(2));

  await (await stopServices(options)).undo();
  expect(await read()).toEqual(sizes(2));

  // What an operator has stopped stays so.
  await deploy(0);
  await (await stopServices(options)).start();
  expect(await read()).toEqual(sizes(0));
});
