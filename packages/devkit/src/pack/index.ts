/** For tests of the tarballs. It has its own entry point, because it loads the compiler. */
export { packLibraries } from './pack-libraries.ts';
export { packProduct } from './pack-product.ts';
