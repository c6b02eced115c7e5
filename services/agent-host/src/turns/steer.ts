import { pause } from '@whoosh/lifecycle';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type work } from '@whoosh/contracts';
import { steeringPrompt } from '../prompts/follow-ups.ts';
import { type ReviewItems } from './review-items.ts';
import { type Turns } from './turns.ts';

const POLL_INTERVAL_MS = 2_000;

/**
 * Gives new feedback to an agent that can take it during its turn, until the signal. Returns the points that it has sent. Never rejects:
 * a point that does not arrive stays unread, and the next prompt has it.
 */
export async function steerTurn(
  { turns, points, log }: { readonly turns: Turns; readonly points: ReviewItems; readonly log: Log },
  turnEnded: AbortSignal,
): Promise<readonly work.Feedback[]> {
  const sent: work.Feedback[] = [];
  while (turns.canSteer) {
    await pause(POLL_INTERVAL_MS, turnEnded);
    if (turnEnded.aborted) break;
    const news = await points.forSteering().catch((cause: unknown) => {
      log.debug({ err: cause }, 'new feedback not read');
      return [];
    });
    if (news.length === 0 || turnEnded.aborted) continue;
    const isAccepted = await turns.steer(steeringPrompt(news));
    log.info({ feedback: news.map(({ number }) => number), is_accepted: isAccepted }, 'turn steered');
    sent.push(...news);
  }
  return sent;
}
