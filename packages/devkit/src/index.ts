/** What tests need: real servers, a whole WHOOSH, and the runner of test files. */
export * from '@whoosh/launcher';
export { reportResults, runTests, selectedFiles } from './checks/run-tests.ts';
