/** The generators of files that the tidy tests compare with the repository. */
export { GENERATED } from './references/markdown.ts';
export { referencePages } from './references/pages.ts';
export { readSections } from './references/settings.ts';
export { settingFiles, settingsOfServices } from './settings/files.ts';
export { singleStackFile } from './settings/single-stack.ts';
export { isDecidedByTheStack } from './settings/stack-settings.ts';
export { reportResults, runTests, selectedFiles } from './checks/run-tests.ts';
/** @deprecated Import these from `@whoosh/servers` and `@whoosh/launcher`. */
export * from '@whoosh/launcher';
