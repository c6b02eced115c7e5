import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { type RegistryLogin } from '../src/runtime/swarm/swarm-runtime.ts';

const MANIFEST = 'application/vnd.docker.distribution.manifest.v2+json';
const EMPTY_TAR = Buffer.alloc(1_024);

export interface PrivateRegistry extends AsyncDisposable {
  readonly login: RegistryLogin;
  /** The `Authorization` headers of all requests that had one. */
  readonly authorizations: readonly string[];
  /** Publishes an empty image that no engine has yet, and returns its name. */
  addImage(): string;
}

/** A registry that demands a login for every request. Docker accepts it without TLS, because it is on loopback. */
export async function startPrivateRegistry(): Promise<PrivateRegistry> {
  const [username, password] = ['agents', `ü:?>${randomUUID()}`];
  const expected = `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
  const authorizations: string[] = [];
  const files = new Map<string, Buffer>([['/v2/', Buffer.from('{}')]]);
  const server = createServer(({ url = '', headers: { authorization } }, response) => {
    if (authorization !== undefined) authorizations.push(authorization);
    const file = files.get(url);
    if (authorization !== expected)
      response.writeHead(401, { 'www-authenticate': 'Basic realm="test"' }).end();
    else if (file === undefined) response.writeHead(404).end();
    else {
      const type = url.includes('/manifests/') ? MANIFEST : 'application/octet-stream';
      const headers = {
        'content-type': type,
        'content-length': file.length,
        'docker-content-digest': digest(file),
      };
      response.writeHead(200, headers).end(file);
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const serveraddress = `127.0.0.1:${(server.address() as AddressInfo).port}`;

  const addBlob = (mediaType: string, content: Buffer) => {
    files.set(`/v2/agent/blobs/${digest(content)}`, content);
    return { mediaType, size: content.length, digest: digest(content) };
  };
  const addImage = () => {
    const tag = randomUUID();
    const config = {
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      os: 'linux',
      config: { Labels: { tag } },
      rootfs: { type: 'layers', diff_ids: [digest(EMPTY_TAR)] },
    };
    const manifest = toJson({
      schemaVersion: 2,
      mediaType: MANIFEST,
      config: addBlob('application/vnd.docker.container.image.v1+json', toJson(config)),
      layers: [addBlob('application/vnd.docker.image.rootfs.diff.tar.gzip', gzipSync(EMPTY_TAR))],
    });
    for (const name of [tag, digest(manifest)]) files.set(`/v2/agent/manifests/${name}`, manifest);
    return `${serveraddress}/agent:${tag}`;
  };
  return {
    login: { serveraddress, username, password },
    authorizations,
    addImage,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await server[Symbol.asyncDispose]();
    },
  };
}

function digest(content: Buffer): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`;
}

function toJson(value: unknown): Buffer {
  return Buffer.from(JSON.stringify(value));
}
