export { expectedCall } from './known-agents.ts';
export { missingProgram } from './missing-program.ts';
export { matchesAny } from './path-patterns.ts';
export { PROTECTED_FILES } from './protected-files.ts';
export { AgentProfile, profileAgentId, RULES_FILE } from './profile.ts';
export {
  isKeyRejected,
  keyHeader,
  MODEL_LISTS,
  PROVIDER_URLS,
  providerUrl,
  RELAY_ERROR_HEADER,
} from './providers.ts';
