/** Compiles WHOOSH into `dist/` of the repository, where npm packs it. See `prepare.sh`. */
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { buildProduct } from './pack/build-product.ts';

await buildProduct(join(repositoryRoot, 'dist'));
