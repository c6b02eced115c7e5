/** Shortens what an agent gets of earlier rounds, so that a task with many of them still fits into one message. */
import { type work } from '@whoosh/contracts';
import { truncateUtf8 } from '@whoosh/stdx';

const SUMMARY_BYTES_MAX = 1_000;

/** Agents read the newest round with each outcome. Of the others, only the beginning of the summary remains. */
export function shortenEarlier(rounds: readonly work.RoundRecord[]): work.RoundRecord[] {
  const newest = new Set(new Map(rounds.map((round) => [round.outcome, round])).values());
  const searched = rounds.findLast(({ untested }) => untested);
  return rounds.map((round) =>
    newest.has(round)
      ? round
      : {
          ...round,
          summary: truncateUtf8(round.summary, SUMMARY_BYTES_MAX).text,
          ...(round.description !== undefined && { description: undefined }),
          checks: [],
          ...(round.acceptance && { acceptance: [] }),
          findings: [],
          ...(round.untested && round !== searched && { untested: undefined }),
          ...(round.base && { base: undefined }),
          ...(round.preview && { preview: undefined }),
          ...(round.screenshots && { screenshots: undefined }),
          ...(round.answers && { answers: [] }),
        },
  );
}
