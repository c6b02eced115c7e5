export { type ScriptManifest } from './build-format.ts';
export { keysAt, textAt, textsAt, valueAt } from './common/parsed-data.ts';
export { isListedFolder, resolvePath } from './common/patterns.ts';
export { type Folder, type Linter, type Project, type ProjectCheck } from './common/project.ts';
export { quote } from './common/shell.ts';
export * from '../shell/read-script.ts';
export {
  anyVersion,
  pinnedVersion,
  printVersion,
  type Program,
  type ToolNeed,
  versionInRange,
} from './common/tool-needs.ts';
export {
  type BuildCacheFacts,
  type Ecosystem,
  type HomeLayer,
  type OnDemandTool,
  type PackageScripts,
} from './ecosystem.ts';
export * from './general/browser.ts';
export { TOOL_VERSIONS } from './general/general.ts';
export { RECOGNISED } from './list.ts';
export * from './queries/build-formats.ts';
export * from './queries/files.ts';
export * from './queries/home.ts';
export * from './queries/lint-commands.ts';
export * from './queries/machine.ts';
export * from './queries/network.ts';
export * from './queries/output.ts';
export * from './general/missing-program.ts';
export * from './queries/programs.ts';
export * from './queries/workflows.ts';
export { type CommandTranslation, type InnerScripts, type ToolWish } from './common/workflow.ts';
