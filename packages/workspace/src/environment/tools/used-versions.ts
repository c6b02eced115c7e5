import { packageName, printVersion, programNamed } from '@whoosh/ecosystems';
import { type Tool } from '@whoosh/environment-plan';
import { RULES_FILE } from '@whoosh/repository-rules';
import { findVersionLine } from '../domain/end-of-output.ts';
import { type CommandContext, runCommand } from '../run-command.ts';
import { type Step } from '../types.ts';

const VERSION_TIMEOUT_MS = 60_000;

/** Names the versions that really run, when a recognised tool could not be installed, or when a package wants another version of one. */
export async function withUsedVersions(
  step: Step,
  tools: readonly Tool[],
  context: CommandContext,
): Promise<Step> {
  if (step.status !== 'failed') return step;
  const isAboutVersions =
    step.name === 'tools' ? step.isGuessed : findVersionLine(step.output.split('\n')) !== undefined;
  if (!isAboutVersions) return step;
  const versions: string[] = [];
  for (const program of new Set(tools.flatMap(({ spec }) => programNamed(packageName(spec)) ?? []))) {
    const { output } = await runCommand(printVersion(program), context, VERSION_TIMEOUT_MS);
    const version = /^\d[\d.]{0,20}$/m.exec(output)?.[0];
    if (version !== undefined) versions.push(`${program.name} ${version}`);
  }
  if (versions.length === 0) return step;
  const advice = step.name === 'tools' ? '' : ` Name another version under \`tools\` in ${RULES_FILE}.`;
  return {
    ...step,
    output: `${step.output.trimEnd()}\n\n[The commands ran with ${versions.join(', ')}.${advice}]`,
  };
}
