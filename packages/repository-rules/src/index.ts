export { readRulesFile } from './file/read-rules-file.ts';
export { BranchPrefix, type RulesFile, rulesJsonSchema } from './file/rules-file.ts';
export * from './plan.ts';
export { filesToRead, planEnvironment, proposedRulesFile } from './plan-environment.ts';
export { isImageListEntry, isListedImage } from './image-list.ts';
