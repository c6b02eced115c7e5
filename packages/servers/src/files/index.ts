/** Locks, private files and settings files. */
export { withFileLock } from './file-lock.ts';
export { loadEnvironment } from './load-environment.ts';
export { writePrivateFile } from './private-file.ts';
export { readIfExists, tryReadJson } from './read-if-exists.ts';
