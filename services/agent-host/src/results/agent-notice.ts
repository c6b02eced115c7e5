import { KNOWN_AGENT_NAMES } from '@whoosh/agent-profiles';
import { nearestName } from '@whoosh/stdx';

/** The host knows only its own profile. Most others have the name of a known agent. */
export function agentNotice(wanted: string | undefined, used: string, ofIssue?: string): string[] {
  if (ofIssue !== undefined)
    return ofIssue === used
      ? []
      : [`This issue asks for the agent \`${ofIssue}\`, but \`${used}\` has worked on it.`];
  if (wanted === undefined || wanted === used) return [];
  const nearest = nearestName(wanted, [used, ...KNOWN_AGENT_NAMES]) ?? wanted;
  const hint = nearest === wanted ? '' : ` Did you mean \`${nearest}\` in \`.whoosh.yaml\`?`;
  return [`This repository asks for the agent \`${wanted}\`, but \`${used}\` has worked on it.${hint}`];
}
