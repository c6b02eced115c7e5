/** What tests need: real servers, a whole WHOOSH, and the runner of test files. */
export * from '@whoosh/launcher';
export { bundleFile } from './pack/bundle-file.ts';
export { GENERATED } from './references/markdown.ts';
export { referencePages } from './references/pages.ts';
export { readSections } from './references/settings.ts';
export { settingFiles, settingsOfServices } from './settings/files.ts';
export { singleStackFile } from './settings/single-stack.ts';
export { isDecidedByTheStack } from './settings/stack-settings.ts';
export { reportResults, runTests, selectedFiles } from './checks/run-tests.ts';
