/** Writes src/schema.ts from the migrations, with a temporary PostgreSQL. `make gen` runs it. */
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Secret } from '@whoosh/lifecycle/config';
import { generatedPassword, removeEmbeddedPostgresData, startEmbeddedPostgres } from '@whoosh/servers';
import { migrate } from '../src/index.ts';
import { SCHEMA_FILE, schemaSource } from './schema-source.ts';

const directory = await mkdtemp(join(tmpdir(), 'whoosh-schema-'));
// PostgreSQL refuses to run as root, so another user must be able to open the folder.
await chmod(directory, 0o711);
const dataDir = join(directory, 'data');
const server = await startEmbeddedPostgres({
  dataDir,
  user: 'postgres',
  password: generatedPassword(),
  fsync: false,
});
try {
  await migrate({ url: new Secret(server.url), direction: 'up' });
  await writeFile(SCHEMA_FILE, await schemaSource(server.url));
} finally {
  await server[Symbol.asyncDispose]();
  await removeEmbeddedPostgresData(dataDir);
  await rm(directory, { recursive: true, force: true });
}
