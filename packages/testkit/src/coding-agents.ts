import { AGENT_PACKAGES, installPackages } from '@whoosh/servers';

/** The packages of real coding agents, and the official SDKs of the providers. They are large, so the repository does not depend on them. */
const PACKAGES = {
  ...AGENT_PACKAGES,
  'provider-sdks': ['@anthropic-ai/sdk@1.25.0', 'openai@7.59.0', '@google/genai@3.6.1'],
} as const;

export type TestAgentName = keyof typeof AGENT_PACKAGES;
export const TEST_AGENT_NAMES = Object.keys(AGENT_PACKAGES) as TestAgentName[];

/** Installs a coding agent once and returns the folder of its programs for the PATH. */
export async function installCodingAgent(name: keyof typeof PACKAGES): Promise<string> {
  return await installPackages(name, PACKAGES[name]);
}
