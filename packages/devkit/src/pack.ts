/** `make pack`: writes the tarballs of WHOOSH and of its libraries to `.whoosh/pack`. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { packLibraries } from './pack/pack-libraries.ts';
import { packProduct } from './pack/pack-product.ts';

const out = join(repositoryRoot, '.whoosh', 'pack');

await rm(out, { recursive: true, force: true });
const [product, libraries] = await Promise.all([packProduct(out), packLibraries(out)]);
console.log(libraries.join('\n'));
console.log(`${product}\n\nInstall WHOOSH with: npm install --global "${product}"`);
