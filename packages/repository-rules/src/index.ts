export * from './plan.ts';
export { filesToRead, planEnvironment, proposedRulesFile } from './plan-environment.ts';
export { readRulesFile, type RulesFile } from './rules-file.ts';
