/** A step of `make gen`: writes the lists of the egress proxy. */
import { writeFileSync } from 'node:fs';
import { hostLists } from '../src/ecosystems/index.ts';

for (const [name, text] of Object.entries(hostLists()))
  writeFileSync(new URL(`../../../deploy/${name}`, import.meta.url), text);
