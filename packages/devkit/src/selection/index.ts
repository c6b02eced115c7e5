export { listTestFiles, openSelector, startsOf, type TestFile } from './checkout.ts';
export { PARTS } from './parts.ts';
