/** What the acceptance tests, the trial and a person say together about each criterion. */
import { type acceptance, type briefs } from '@whoosh/contracts';
import { shortCommit } from '@whoosh/pull-request-text';
import { type Plan } from '@whoosh/repository-rules/plans';

export interface CriteriaEvidence {
  readonly plan: Plan;
  /** By their acceptance tests. */
  readonly tested: readonly briefs.CriterionView[];
  readonly report: acceptance.TrialReport | undefined;
  /** The skipped steps whose criteria stay open. */
  readonly skipped: readonly briefs.StepView[];
  /** The texts of the criteria that a person has accepted by a merge, and a sentence about it. */
  readonly accepted: { readonly texts: readonly string[]; readonly evidence: string } | undefined;
}

type Judged = Pick<briefs.CriterionView, 'status' | 'evidence'>;

export function judgeCriteria(evidence: CriteriaEvidence): briefs.CriterionView[] {
  return evidence.plan.criteria.map((criterion) => {
    const judged = judge(criterion, evidence);
    const step = evidence.skipped.find(({ criteria }) => criteria.includes(criterion.id));
    if (step === undefined) return { ...criterion, ...judged };
    const status = judged.status === 'failed' ? 'failed' : 'unknown';
    return { ...criterion, status, evidence: join(`Step ${step.step} was skipped.`, judged.evidence) };
  });
}

/** A test that passes does not verify a criterion while a gap in it is open. */
export function withOpenGaps(
  tested: readonly briefs.CriterionView[],
  steps: readonly Pick<briefs.StepView, 'step' | 'kind' | 'status' | 'title' | 'criteria'>[],
): briefs.CriterionView[] {
  const open = steps.filter(
    ({ kind, status }) => kind === 'gap' && status !== 'merged' && status !== 'unchanged',
  );
  return tested.map((criterion) => {
    const gap = open.find(({ criteria }) => criteria.includes(criterion.id));
    if (gap === undefined || criterion.status !== 'passed') return criterion;
    const evidence = join(`A gap is open in step ${gap.step}: ${gap.title}`, criterion.evidence);
    return { ...criterion, status: 'unknown', evidence };
  });
}

export function hasTest({ tests }: Plan, id: string): boolean {
  return tests.some(({ criterion }) => criterion === id);
}

function judge(
  criterion: Plan['criteria'][number],
  { plan, tested, report, accepted }: CriteriaEvidence,
): Judged {
  const test = hasTest(plan, criterion.id) ? tested.find(({ id }) => id === criterion.id) : undefined;
  const tried = readTrial(criterion, report);
  const evidence = join(test?.evidence, tried.evidence);
  if (test?.status === 'failed') return { status: 'failed', evidence };
  if (criterion.by_person) {
    if (accepted?.texts.includes(criterion.text) !== true) return { status: 'for_person', evidence };
    return { status: 'passed', evidence: join(accepted.evidence, evidence) };
  }
  if (tried.verdict === 'not_met') return { status: 'failed', evidence };
  if (hasTest(plan, criterion.id)) return { status: test?.status ?? 'unknown', evidence };
  return {
    status: tried.verdict === 'met' ? 'passed' : 'unknown',
    evidence: join('It has no test.', evidence),
  };
}

/** A gap that names a criterion contradicts it, whatever the verdict says. */
function readTrial(
  { id, by_person: isForPerson }: Plan['criteria'][number],
  report: acceptance.TrialReport | undefined,
) {
  if (report === undefined) return { verdict: 'not_tried', evidence: null } as const;
  const entry = report.criteria.find(({ criterion }) => criterion === id);
  const gap = report.gaps.find(({ criteria }) => criteria.includes(id));
  const verdict = gap === undefined ? (entry?.verdict ?? 'not_tried') : 'not_met';
  const seen = gap !== undefined && entry?.verdict !== 'not_met' ? gap.title : entry?.evidence;
  if (isForPerson && verdict === 'not_tried')
    return { verdict, evidence: seen ? `The agent of the trial reports: ${seen}` : null };
  const said = `Trial on ${shortCommit(report.commit)}: ${verdict.replace('_', ' ')}.`;
  return { verdict, evidence: join(said, seen) };
}

function join(...parts: readonly (string | null | undefined)[]): string | null {
  return parts.filter(Boolean).join('\n') || null;
}
