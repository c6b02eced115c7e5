/** Writes the JSON Schema of `.whoosh.yaml`. `make gen` runs it. */
import { writeFileSync } from 'node:fs';
import { rulesJsonSchema } from '../src/file/rules-file.ts';

writeFileSync(new URL('../whoosh.schema.json', import.meta.url), rulesJsonSchema());
