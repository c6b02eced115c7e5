/** Generates schemas/, asyncapi.json and the configurations of NATS in deploy/ from the definitions. `make gen` runs it. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { natsConfigMap, natsServerConfig } from '../src/nats-users/server-config.ts';
import { asyncApi, schemaFiles } from '../src/schemas.ts';

const at = (path: string) => new URL(path, import.meta.url);
const json = (value: unknown) => `${JSON.stringify(value, null, 2)}\n`;

for (const [draft, folder] of [
  ['draft-2020-12', '../schemas/'],
  ['draft-07', '../schemas/draft-07/'],
] as const) {
  if (draft === 'draft-2020-12') rmSync(at(folder), { recursive: true, force: true });
  mkdirSync(at(folder), { recursive: true });
  for (const { type, schema } of schemaFiles(draft))
    writeFileSync(at(`${folder}${type}.schema.json`), json(schema));
}
writeFileSync(at('../asyncapi.json'), json(asyncApi()));
writeFileSync(at('../../../deploy/nats-server.conf'), natsServerConfig());
writeFileSync(at('../../../deploy/k8s/nats-config.yaml'), natsConfigMap());
