import { assert, pathList } from '@whoosh/stdx';
import { hasNoCode } from '@whoosh/workspace/domain';
import { takePreview } from '../../evidence/preview.ts';
import { clearScreenshots, uploadScreenshots } from '../../evidence/screenshots.ts';
import { browserPrompt } from '../../prompts/browser.ts';
import { failedStepNotices, failedStepsPrompt } from '../../prompts/steps.ts';
import { laterFeedbackPrompt, REPORT_PROMPT, trialPrompt } from '../../prompts/trial.ts';
import { type ExecutorResult } from '../../results/fit-submission.ts';
import { noResult } from '../../results/no-result.ts';
import { prepare, type Prepared } from '../../round/prepare.ts';
import { type Round } from '../../round/round.ts';
import { ReviewItems } from '../../turns/review-items.ts';
import { startTurns } from '../../turns/start-turns.ts';
import { type Findings, readFindings } from './domain/report.ts';
import { recordTranscript } from './record-transcript.ts';

/** An agent with a fresh session uses the product on the base branch. Nothing is pushed. */
export async function trialRound(round: Round): Promise<ExecutorResult> {
  const { task } = round;
  const { project } = task;
  assert(project, 'a trial is a step of a brief');
  await using prepared = await prepare(round, { willPush: false });
  const { start, missing, steps, rules } = prepared;
  const { preview: application } = prepared.read.file;
  if (prepared.session === undefined) await clearScreenshots(round);
  const points = new ReviewItems(round);
  await using turns = await startTurns(round, prepared, 'reviewing');
  const ask = async (prompt: string): Promise<Findings> => {
    const first = await turns.take(prompt);
    points.turnEnded(() => false);
    const read = readFindings(first, project.criteria);
    if (read !== undefined) return read;
    const last = turns.refusal === undefined ? await turns.take(REPORT_PROMPT) : '';
    const again = readFindings(last, project.criteria);
    if (again === undefined) throw turns.failure(noResult(last.trim() || first.trim()));
    return again;
  };
  let findings = await ask(
    trialPrompt(task, project, {
      // The text of the step `tools` is no command that the agent could run.
      prepared: steps.filter(({ name }) => name !== 'tools').map(({ run }) => run),
      problems: [...missing, ...failedStepsPrompt(steps)],
      feedback: await points.forPrompt(),
      turnMinutes: rules.limits.turnMinutes,
      browser: browserPrompt(prepared.workspace.variables),
      screenshots: round.folder.screenshots,
      preview: application,
    }),
  );
  for (let later = await points.forPrompt(); later.length > 0; later = await points.forPrompt())
    findings = await ask(laterFeedbackPrompt(later));
  const { summary = 'The agent has tried the product.', notices, demo, pages, ...report } = findings;
  const changed = await changeNotices(round, prepared);
  const { screenshots, notices: leftOut } = await uploadScreenshots(round);
  const { transcript, notices: unrecorded } = await recordTranscript(round, prepared, demo);
  const base = application && (await findCommitBefore(round, start, project.folder));
  const preview = await takePreview(round, prepared, { head: start, pages, ...(base && { base }) });
  return {
    outcome: 'no_change',
    head: null,
    summary,
    trial: { ...report, commit: start, transcript },
    ...(preview && { preview }),
    ...(screenshots.length > 0 && { screenshots }),
    notices: [
      ...changed,
      ...leftOut,
      ...unrecorded,
      ...notices,
      ...points.notices,
      ...missing,
      ...failedStepNotices(steps),
    ],
    checks: [],
    has_checks: false,
    answers: [],
    feedback: points.newestRead,
  };
}

/** The commit that has brought the project plan. Undefined when there was no application then. */
async function findCommitBefore(
  { git: { repository } }: Round,
  head: string,
  folder: string,
): Promise<string | undefined> {
  if (folder === '') return undefined;
  const commit = (await repository.line(['rev-list', '--first-parent', head, '--', folder]))
    .split('\n')
    .at(-1);
  return !commit || commit === head || hasNoCode(await repository.paths(commit)) ? undefined : commit;
}

/** Using a product can change its files, so this is only a warning. */
async function changeNotices(
  { git: { repository } }: Round,
  { checkout, branch }: Prepared,
): Promise<string[]> {
  const { tree } = await checkout.snapshot();
  const changes = await repository.changes(branch.baseline, tree);
  const paths = changes.filter(({ before }) => Number(before.mode) !== 0).map(({ path }) => path);
  return paths.length === 0
    ? []
    : [
        `Files of the product were changed during the trial, and the changes are dropped: ${pathList(paths)}.`,
      ];
}
