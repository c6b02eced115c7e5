/** The variables that an agent is started with. Existing CHORUS agents know these names. */
import { type tasks } from '@whoosh/contracts';
import { truncateUtf8 } from '@whoosh/stdx';
import { type Profile } from '../../agents/domain/agent.ts';
import { type Owner, type Seat } from './seats.ts';

const MODEL_LABEL_MAX = 100;

/** The agent reads a longer text over REST. */
export const DESCRIPTION_BYTES_MAX = 16 * 1024;

/** The variables that depend on seat and task only. They are stored with the deployment. */
export function seatEnvironment(
  owner: Owner,
  seat: Seat,
  task: tasks.TaskWithBody,
  profile: Pick<Profile, 'capabilities' | 'model'> | undefined,
): Record<string, string> {
  const { title, body } = task.order ?? task;
  return {
    CHORUS_AGENT_NAME: seat.role,
    CHORUS_AGENT_ID: seat.agentId,
    ...(owner.kind === 'council'
      ? { CHORUS_COUNCIL_ID: owner.id }
      : { CHORUS_TEAM_ID: owner.id, WHOOSH_ROUND: String(seat.slot) }),
    ...(seat.fallback !== undefined && { WHOOSH_FALLBACK: seat.fallback.replace(/^profile:/, '') }),
    CHORUS_TASK_ID: owner.taskId,
    CHORUS_TASK_ATTEMPT: String(owner.attempt),
    CHORUS_TASK_TITLE: withoutNul(title),
    CHORUS_TASK_DESC: truncateUtf8(withoutNul(body), DESCRIPTION_BYTES_MAX).text,
    CHORUS_PRIORITY: task.priority,
    CHORUS_CAPABILITIES: (profile?.capabilities ?? [seat.role]).join(','),
    ...(owner.project === null ? {} : { CHORUS_PROJECT: owner.project }),
    ...(task.url === null ? {} : { CHORUS_EXTERNAL_URL: task.url }),
    ...(profile?.model == null ? {} : { CHORUS_MODEL: modelLabel(profile.model) }),
  };
}

/** The operating system cannot start a process or container with a NUL in its environment. */
function withoutNul(text: string): string {
  return text.replaceAll('\0', '\u{fffd}');
}

/** An agent registers with this name, which has a limit. The end of a long name, such as an ARN, shows the model. */
function modelLabel(model: string): string {
  return model.length > MODEL_LABEL_MAX ? `...${model.slice(3 - MODEL_LABEL_MAX)}` : model;
}
