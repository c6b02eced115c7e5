import * as z from 'zod';
import { readYaml } from '@whoosh/yaml-files';
import { AgentProfile, profileAgentId } from './profile.ts';

/**
 * The id among the agents of the profile that the file asks for. Undefined when it names none, or is invalid: the agent host reports what
 * is wrong with it.
 */
export function preferredProfile(source: string): string | undefined {
  const { value } = readYaml(source, z.object({ agent: AgentProfile.shape.id }));
  return value && profileAgentId({ id: value.agent });
}
