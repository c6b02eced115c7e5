/** The extension of ACP for a message during a turn. */
import { type ClientConnection, type InitializeResponse, methods } from '@agentclientprotocol/sdk';
import * as z from 'zod';
import { type Log } from '@whoosh/lifecycle/telemetry';

const TIMEOUT_MS = 10_000;
const Announcement = z.object({ steering: z.object({ supported: z.literal(true) }) });
const Reply = z.object({ outcome: z.string() });

export function announcesSteering({ _meta: meta }: InitializeResponse): boolean {
  return Announcement.safeParse(meta).success;
}

/** Returns whether the running turn has accepted the message. Never rejects. */
export async function steerSession(
  { agent, log }: { readonly agent: ClientConnection['agent']; readonly log: Log },
  sessionId: string,
  text: string,
): Promise<boolean> {
  // Without `promptRequired`, an agent whose turn has just ended begins another one, whose end nobody learns.
  const meta = { steering: { idleBehavior: 'promptRequired' } };
  const request = { sessionId, prompt: [{ type: 'text', text }], _meta: meta };
  const limit = { cancellationSignal: AbortSignal.timeout(TIMEOUT_MS), stopWaitingOnCancel: true };
  try {
    const { outcome } = Reply.parse(await agent.request('_session/steering', request, limit));
    // Older adapters do not know the option.
    if (outcome === 'startedNewTurn') await agent.notify(methods.agent.session.cancel, { sessionId });
    return outcome === 'injected';
  } catch (cause) {
    log.warn({ err: cause }, 'the coding agent has refused a message during its turn');
    return false;
  }
}
