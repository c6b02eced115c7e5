import { backbeat } from '@whoosh/contracts';
import { type Instant } from '@whoosh/stdx';
import { type ReceivedClaim } from '../agents/domain/agent.ts';

/** Returns undefined for bytes that are no valid StatusClaim. */
export function readStatusClaim(bytes: Uint8Array): backbeat.StatusClaim | undefined {
  if (bytes.length > backbeat.CLAIM_BYTES_MAX) return undefined;
  try {
    return backbeat.StatusClaim.safeParse(JSON.parse(new TextDecoder().decode(bytes))).data;
  } catch {
    return undefined;
  }
}

/** The part of a claim that the registry stores. */
export function receivedClaim(claim: backbeat.StatusClaim, at: Instant): ReceivedClaim {
  return {
    beatIndex: claim.beat_index,
    state: claim.state,
    taskId: claim.task_id ?? null,
    beatsLeft: claim.beats_left ?? null,
    progress: claim.progress ?? null,
    at,
  };
}
