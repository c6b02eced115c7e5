import { type work } from '@whoosh/contracts';
import { planDetails } from '@whoosh/environment-plan';
import { type RoundEvidence } from '../../evidence/round-evidence.ts';
import { unansweredNotice } from '../../prompts/follow-ups.ts';
import { missingFileNotices } from '../../prompts/review-items.ts';
import { failedStepNotices } from '../../prompts/steps.ts';
import { agentNotice } from '../../results/agent-notice.ts';
import { type ExecutorAnswer } from '../../results/answer.ts';
import { withoutEmptyFixes } from '../../results/claimed-fixes.ts';
import { type ExecutorResult } from '../../results/fit-submission.ts';
import { stepWarnings } from '../../results/step-warnings.ts';
import { describeWrongTest } from '../../results/wrong-test.ts';
import { findRefusedStep } from '../../round/domain/refused-install.ts';
import { type Prepared } from '../../round/prepare.ts';
import { type Round } from '../../round/round.ts';
import { type ReviewItems } from '../../turns/review-items.ts';
import { comparePlan } from './compare-plan.ts';
import { type KeptResult } from './kept-result.ts';
import { roundBase } from './round-base.ts';
import { type Merges } from './merges.ts';
import { explainChecks, withRefusedInstall } from '../../results/explain-checks.ts';
import { closedPathNotices } from './questions.ts';

/** The state in which the work of an executor has ended. */
interface EndedWork {
  /** The task as the host has read it last. */
  readonly task: work.TaskWork;
  readonly answer: ExecutorAnswer;
  readonly isDone: boolean;
  readonly hasOwnChange: boolean;
  /** The unfinished work that was pushed after a failure. Undefined without a failure. */
  readonly saved: string | null | undefined;
  readonly evidence: RoundEvidence;
  readonly kept: KeptResult | undefined;
  readonly points: ReviewItems;
  readonly merges: Merges;
  readonly unanswered: readonly work.Feedback[];
  /** The hooks of the repository that have refused the commit or the push. */
  readonly refusals: readonly work.CheckResult[];
}

/** Gathers the agent's answer, the evidence and all notices into the result of the round. */
export async function describeChange(
  round: Round,
  prepared: Prepared,
  ended: EndedWork,
): Promise<ExecutorResult> {
  const { task, answer, isDone, hasOwnChange, saved, unanswered, refusals } = ended;
  const { evidence, points, merges } = ended;
  const { branch, baseBranch, rules, start, missing, steps } = prepared;
  const { outcome, title, summary, description, answers } = answer;
  const { checked: present, guarded = [], verifier = prepared.pipeline.verifier } = evidence.present ?? {};
  const { plan } = verifier.options;
  const tested = present?.head?.acceptance;
  const head = saved === undefined && (branch.head !== start || isDone) ? branch.head : (saved ?? null);
  const kept = ended.kept?.head === head ? ended.kept : undefined;
  const { checks = [], proof, search } = head === null ? {} : (kept ?? (await evidence.describe(head, task)));
  const named = findRefusedStep(steps) ? withRefusedInstall(checks) : checks;
  const explained = evidence.present && explainChecks(named, prepared.read.plan, task.repository);
  const recognised = planDetails(plan);
  const criteria = (task.project?.corrects === 'request' ? task.project.criteria : [])
    .map(({ id }) => id)
    .filter((id) =>
      answer.changes_criteria?.some((named) => named.trim().toLowerCase() === id.toLowerCase()),
    );
  const notices = [
    ...(isDone && criteria.length > 0
      ? [
          `The agent says that the request also changes ${criteria.join(', ')}. To amend the plan, mention WHOOSH on the brief.`,
        ]
      : []),
    ...(task.project && isDone ? stepWarnings(await listAdded(round, prepared), answer.warnings) : []),
    ...(await branch.notices()),
    ...(await baseBranch.notices(start, branch.head)),
    ...((kept ?? present)?.notices ?? []),
    ...(explained?.notices ?? []),
    ...(await evidence.guardNotices()),
    ...evidence.notices,
    ...closedPathNotices(answer, { task, rules }),
    ...merges.notices,
    ...unanswered.map(unansweredNotice),
    ...missingFileNotices(prepared.files),
    ...points.notices,
    ...missing,
    ...failedStepNotices(steps, present?.namedSteps),
    ...agentNotice(rules.agent, round.profile.id, task.request?.agent),
  ];
  const differences = head === null ? undefined : await comparePlan(round, prepared, task, head);
  const hasNewTitle =
    title !== undefined && title !== task.rounds.findLast((earlier) => earlier.title)?.title;
  return {
    outcome: isDone ? 'done' : outcome === 'question' ? outcome : 'no_change',
    ...(!isDone && criteria.length > 0 && { changes_criteria: criteria }),
    ...(outcome === 'answer' && !isDone && { is_answer: true }),
    ...(task.takes_allow && answer.allow && { allow: answer.allow }),
    head,
    ...(proof && { proof }),
    ...(search && isDone && task.takes_search && { search }),
    ...(task.takes_base && { base: roundBase(prepared, kept ?? present) }),
    ...(differences && { plan_differences: differences }),
    ...(title && { title }),
    summary,
    ...(saved === undefined &&
      describeWrongTest(answer, { task, guards: prepared.guards.all, paths: rules.paths })),
    ...(description && task.rounds.length > 0 && { description }),
    notices: [...new Set(notices)],
    checks: [...((kept ?? explained)?.checks ?? []), ...refusals],
    ...(tested && head === branch.head && { acceptance: [...tested] }),
    has_checks: plan.checks.length > 0 || guarded.length > 0 || refusals.length > 0,
    ...(recognised.length > 0 && { recognised }),
    answers: withoutEmptyFixes(answers, hasOwnChange || hasNewTitle),
    feedback: points.newestRead,
  };
}

async function listAdded({ git }: Round, { branch }: Prepared): Promise<string[]> {
  const changes = await git.repository.changes(await branch.origin(branch.head), branch.head);
  return changes.filter(({ before }) => Number(before.mode) === 0).map(({ path }) => path);
}
