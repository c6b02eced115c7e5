/** A registry on loopback with one package, whose second major version renames its function. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';

const CODE = {
  '1.0.0': 'export default (name) => `Hello, ${name}`;\n',
  '2.0.0': 'export const hello = (name) => `Hello, ${name}`;\n',
};

export async function startRegistry(folder: string): Promise<AsyncDisposable & { readonly url: string }> {
  const files = new Map<string, Buffer | string>();
  const server = createServer(({ url = '' }, response) => {
    response.writeHead(files.has(url) ? 200 : 404, {
      'content-type': 'application/json',
      connection: 'close',
    });
    response.end(files.get(url) ?? '{}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const versions: Record<string, object> = {};
  await mkdir(join(folder, 'package'), { recursive: true });
  for (const [version, code] of Object.entries(CODE)) {
    const manifest = { name: 'greet', version, type: 'module' };
    await writeFile(join(folder, 'package/package.json'), JSON.stringify(manifest));
    await writeFile(join(folder, 'package/index.js'), code);
    const [path, archive] = [
      `/greet/-/greet-${version}.tgz`,
      execFileSync('tar', ['-cz', 'package'], { cwd: folder }),
    ];
    files.set(path, archive);
    versions[version] = {
      ...manifest,
      dist: { tarball: url + path, integrity: `sha512-${hash('sha512', archive, 'base64')}` },
    };
  }
  files.set('/greet', JSON.stringify({ name: 'greet', 'dist-tags': { latest: '2.0.0' }, versions }));
  return { url, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}
