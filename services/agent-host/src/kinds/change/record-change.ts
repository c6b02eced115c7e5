import { type Round } from '../../round/round.ts';
import { diffEntries } from '../../transcript/domain/diff-entries.ts';

/** Adds the difference between two commits to the transcript. Never rejects, because the work goes on without it. */
export async function recordChange(
  { git, transcript, log }: Pick<Round, 'git' | 'transcript' | 'log'>,
  from: string,
  to: string,
): Promise<void> {
  if (from === to) return;
  try {
    transcript.add(...diffEntries(await git.repository.readableDiff(from, to)));
  } catch (cause) {
    log.info({ err: cause }, 'change not added to the transcript');
  }
}
