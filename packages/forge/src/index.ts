export { FORGE, ForgeError, type ForgeErrorKind, isForgeError, isUnavailableAfter } from './errors.ts';
export type * from './events.ts';
export type * from './forge.ts';
export type * from './model.ts';
export type * from './sign-in.ts';
