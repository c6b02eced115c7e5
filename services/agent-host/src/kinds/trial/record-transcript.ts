/** The host runs the commands that show the product. A fresh checkout has nothing that the agent has written. */
import { join } from 'node:path';
import { acceptance } from '@whoosh/contracts';
import { beginningOf } from '@whoosh/stdx';
import { openCheckout } from '@whoosh/workspace';
import { DEMO_SECONDS_MAX } from '../../prompts/trial.ts';
import { truncateText } from '../../results/fit-submission.ts';
import { type Prepared } from '../../round/prepare.ts';
import { type Round } from '../../round/round.ts';

/** A failure becomes a notice, because the findings of the trial still count. */
export async function recordTranscript(
  round: Round,
  { pipeline, workspace: ofAgent, start }: Prepared,
  commands: readonly string[],
): Promise<{ readonly transcript: acceptance.RecordedCommand[]; readonly notices: string[] }> {
  const { isolation, signal, log } = round;
  const transcript: acceptance.RecordedCommand[] = [];
  if (commands.length === 0) return { transcript, notices: [] };
  try {
    // A server of the agent must not answer in place of the product.
    if (!isolation.ownNetwork) await Promise.all([round.endPrograms(), ofAgent.stopBackground()]);
    await using opened = await openCheckout(
      { ...pipeline.verifier.options, folder: join(round.folder.path, 'demo') },
      { commit: start, label: 'for the transcript' },
    );
    const { workspace } = opened;
    for (const command of commands) {
      const { exitCode, wholeOutput } = await workspace.run(command, command, {
        timeoutMs: DEMO_SECONDS_MAX * 1_000,
      });
      transcript.push({
        command: beginningOf(command, acceptance.COMMAND_CHARACTERS_MAX),
        output: truncateText(
          wholeOutput.replaceAll(workspace.checkout, '.').trimEnd(),
          acceptance.COMMAND_OUTPUT_CHARACTERS_MAX,
        ),
        exit_code: exitCode,
      });
    }
    return { transcript, notices: [] };
  } catch (cause) {
    if (signal.aborted) throw cause;
    log.warn({ err: cause }, 'transcript not recorded');
    return {
      transcript,
      notices: [`The transcript is incomplete: ${cause instanceof Error ? cause.message : String(cause)}`],
    };
  }
}
