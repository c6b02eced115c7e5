/** Decides with which coding agent and image a deployment starts. */
import { type AgentProfile, isBuiltin, profileAgentId } from '@whoosh/agent-profiles';
import { type councils } from '@whoosh/contracts';
import { type Deployment } from './deployment.ts';

export interface Profiles {
  /** The coding agents that are configured, by their id among the agents. */
  readonly profiles: ReadonlyMap<string, AgentProfile>;
  /** The coding agent of councils. Undefined: their members are simulated. */
  readonly councilProfile: AgentProfile | undefined;
}

export interface StartChoice {
  readonly profile: AgentProfile | undefined;
  /** Undefined: the usual image. */
  readonly image: string | undefined;
  /** Why the agent cannot start. */
  readonly problem?: string;
}

/** @param ofRole what the role files say about a member of a council. It has priority over the first profile. */
export function chooseStart(
  { ownerKind, role, profileAgentId: chosen }: Pick<Deployment, 'ownerKind' | 'role' | 'profileAgentId'>,
  { profiles, councilProfile }: Profiles,
  ofRole: councils.RoleAgent = {},
): StartChoice {
  const { profile: named, image } = ofRole;
  const isFirst = ownerKind === 'council' && named === undefined;
  const id = named === undefined ? chosen : profileAgentId({ id: named });
  const wanted = isFirst ? councilProfile : profiles.get(id ?? '');
  // Each member votes on the documents of the others, which the built-in script cannot judge.
  const isReplaced = ownerKind === 'council' && wanted !== undefined && isBuiltin(wanted);
  const profile = (isReplaced && profiles.values().find((one) => !isBuiltin(one))) || wanted;
  const isMissing = named !== undefined && profile === undefined;
  return {
    profile,
    image: image ?? profile?.image ?? undefined,
    ...(isMissing && {
      problem: `the role ${role} names the profile ${named}, which is not configured. Add it to WHOOSH_AGENTS_FILE, or change the role in WHOOSH_ROLES_FILES`,
    }),
  };
}
