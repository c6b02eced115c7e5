export { misnamedRulesFiles, RULES_FILE } from './file/misnamed-files.ts';
export { readRulesFile, rulesFileNotices } from './file/read-rules-file.ts';
export { BranchPrefix, type RulesFile, ServerEntry, VariableName } from './file/rules-file.ts';
export { isImageListEntry, isListedImage } from './image-list.ts';
export { scheduleDoubts } from './upkeep/schedule-doubts.ts';
export { localTime, nextRun } from './upkeep/schedule.ts';
export { type Schedule, UpkeepRules, watchingSources } from './upkeep/upkeep-rules.ts';
