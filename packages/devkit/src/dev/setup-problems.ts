/** @deprecated Import it from `@whoosh/launcher`. Scripts load this file by its path. */
export { setupProblems } from '@whoosh/launcher';
