import { parseDocument } from 'yaml';
import { cleanFile } from '@whoosh/stdx';
import { AgentProfile, profileAgentId } from './profile.ts';

/**
 * The id among the agents of the profile that the file asks for. Undefined when it names none, or is invalid: the agent host reports what
 * is wrong with it.
 */
export function preferredProfile(source: string): string | undefined {
  const document = parseDocument(cleanFile(source));
  if (document.errors.length > 0) return undefined;
  const id = AgentProfile.shape.id.safeParse(document.get('agent'));
  return id.success ? profileAgentId({ id: id.data }) : undefined;
}
