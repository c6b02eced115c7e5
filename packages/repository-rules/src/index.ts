export { proposedRulesFile } from './file/proposed-rules-file.ts';
export { misnamedRulesFiles } from './file/misnamed-files.ts';
export { readRulesFile, rulesFileNotices } from './file/read-rules-file.ts';
export { BranchPrefix, type RulesFile } from './file/rules-file.ts';
export * from './plan.ts';
export { isImageListEntry, isListedImage } from './image-list.ts';
export { planEnvironment } from './plan-environment.ts';
export { filesToRead } from './recognise/find-projects.ts';
