/** The rule of a project branch: WHOOSH has judged a step ready, and a user with write access has asked for these merges by a label. */
import { tasks } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { type Service } from '../../base/service.ts';
import { type ApprovalDeps, readVotes } from '../../pull-requests/merge-queue/admission/admit-approved.ts';
import { type Candidate, type StepRule } from '../../pull-requests/merge-queue/admission/rule.ts';
import * as taskStore from '../../tasks/store.ts';
import { type ProjectBranch } from '../branch/domain/project-branch.ts';
import { readLabel } from '../branch/label.ts';
import { briefOf, readBranch } from '../branch/store.ts';
import { judgeStep, NO_LABEL, type Push } from './domain/step-admission.ts';
import { lacksConsent } from '@whoosh/contracts/consent';

export type StepDeps = ApprovalDeps & Pick<Service, 'db' | 'clock'>;

export function admitStep(deps: StepDeps): StepRule {
  return async (candidate, given) => {
    const { context, pull, isQueued, isReady, spent, removal, evidence } = candidate;
    const { task, due, remote } = context;
    if (task.step === undefined || !(isQueued || isReady)) return undefined;
    const { label: stored, branch } = await readBranch(deps.db, briefOf(task.step));
    if (branch?.state !== 'open') return undefined;
    if (stored?.state !== 'granted')
      return isQueued && pull.baseBranch === branch.name ? { refusal: NO_LABEL } : undefined;
    if (given !== undefined) return given;
    const brief = await taskStore.get(deps.db, task.step.brief_id);
    const [isSameBranch, votes, { approvals: required }, pushes, feedback] = await Promise.all([
      isSame(candidate, branch),
      readVotes(deps, due.giteaId, candidate.reviews),
      remote.branches.getRequirements(pull.baseBranch),
      listPushes(deps, candidate),
      candidate.readFeedback(),
    ]);
    // The label comes last, so that its removal stops a merge until the last moment.
    const { label, issue } = await readLabel(deps.access, remote, {
      giteaId: due.giteaId,
      issue: brief.number ?? 0,
    });
    const isPresent = brief.attempt === task.step.brief_attempt && workRules(brief).leadsProject;
    return judgeStep({
      pull,
      branch,
      label,
      isBriefOpen: isPresent && issue?.state === 'open' && tasks.hasLabel(issue.labels, tasks.BRIEF_LABEL),
      isSameBranch,
      votes,
      required,
      weakensTests: lacksConsent(evidence.proof),
      pushes,
      foreignCommits: evidence.change === evidence.submitted ? [] : evidence.equivalent,
      feedback: feedback.at(-1)?.number ?? 0,
      laterHeadAt: candidate.laterHeadAt,
      spent,
      removal,
      now: deps.clock.now(),
    });
  };
}

/** Gitea changes the base of a pull request when a branch is renamed, so the name alone proves nothing. */
async function isSame({ context: { remote }, pull }: Candidate, branch: ProjectBranch): Promise<boolean> {
  if (pull.baseBranch !== branch.name || pull.baseCommit === '') return false;
  const [{ defaultBranch }, hasBase, lacking] = await Promise.all([
    remote.get(),
    remote.branches.exists(branch.baseBranch),
    remote.merging.listCommits(branch.start, pull.baseCommit, 1),
  ]);
  return defaultBranch !== branch.name && hasBase && lacking.length === 0;
}

async function listPushes({ forge, access }: StepDeps, { context, pull }: Candidate): Promise<Push[]> {
  const own = await forge.getOwnUser();
  const pushes: Push[] = [];
  for (const event of (await context.remote.issues.getTimeline(pull.number)).activity) {
    if (event.type !== 'pushed') continue;
    const { user, head } = event;
    const isTrusted =
      user !== null &&
      (user.id === (own ?? pull.author)?.id ||
        (await access.refusalOf(context.due.giteaId, user.login)) === undefined);
    pushes.push({ head, login: user?.login ?? null, isTrusted });
  }
  return pushes;
}
