import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { findGitea } from '@whoosh/servers';
import { temporaryDirectory } from '@whoosh/servers/testing';
import { expect, test } from 'vitest';
import { openDataDirectory } from '../src/run/data-directory.ts';
import { readDevSettings } from '../src/run/dev-settings.ts';
import { withoutSampleIfNoGitea } from '../src/sample/sample-fallback.ts';

const print = () => {};

test('without any source of Gitea, a dev run says why and leaves the data of the sample alone', async () => {
  await using directory = await temporaryDirectory();
  await using mirror = createServer((_, response) => response.writeHead(404, { connection: 'close' }).end());
  await once(mirror.listen(0, '127.0.0.1'), 'listening');
  const env = { PATH: '', GITEA_RELEASES: `http://127.0.0.1:${(mirror.address() as AddressInfo).port}` };
  const wished = readDevSettings({ DEV_DIRECTORY: directory.path });
  const sample = await openDataDirectory(wished, print);
  const lines: string[] = [];
  const find = () => findGitea({ env, cache: directory.path, print });
  const settings = await withoutSampleIfNoGitea(wished, (line) => void lines.push(line), find);
  expect(lines).toEqual([expect.stringMatching(/without the sample.*release: .*answered 404/s)]);
  expect(settings).toMatchObject({ hasSample: false, agents: 0 });
  expect(await openDataDirectory(settings, print)).not.toBe(sample);
  expect(await openDataDirectory(await withoutSampleIfNoGitea(wished, print), print)).toBe(sample);
});
