/** The checks, the proof and the review. Only a pass on the newest commit is green. */
import type { proof as proofs, taskDetails, work } from '@whoosh/contracts';
import {
  causeOf,
  CHECK_CAUSES,
  describeTests,
  PROOF_CAUSES,
  NOT_NEEDED,
} from '@whoosh/contracts/check-verdicts';
import type { ComponentChildren } from 'preact';
import { Chip, type Tone } from '../../parts/chip.tsx';
import { Prose } from '../../parts/prose.tsx';
import { GiteaLink } from './gitea-link.tsx';
import { describeConsents, lacksConsent } from '@whoosh/contracts/consent';

type Found = taskDetails.TaskEvidence;
type Verdict = readonly [text: string, tone: Tone];

const COMMIT_CHARACTERS = 10;
const CHECKS: Readonly<Record<NonNullable<Found['checks']>['verdict'], Verdict>> = {
  passed: ['Passed', 'good'],
  failed: ['Failed', 'bad'],
  unknown: ['Unknown', 'wait'],
  none: ['None defined', 'quiet'],
};
const CHECK: Readonly<Record<work.CheckResult['status'], string>> = {
  passed: 'passed',
  failed: 'failed',
  failed_before: 'fails on the base in the same way',
  could_not_run: 'not checked',
};
const PROOFS: Readonly<Record<proofs.ProofResult, readonly [...Verdict, string]>> = {
  proven: ['Proven', 'good', 'These tests fail without the change and pass with it:'],
  passes_without: ['No proof', 'wait', 'The tests also pass without the change.'],
  no_test: ['No proof', 'wait', 'The change has no test.'],
  unknown: ['Unknown', 'wait', 'The tests could not decide.'],
  new_code: ['New code', 'wait', 'The tests show that the code is new, and no other behaviour.'],
  flaky: ['No proof', 'wait', 'The tests are flaky.'],
  not_run: ['No proof', 'wait', 'The checks do not run the tests of the change.'],
};
const STATUSES = {
  none: 'none',
  pending: 'pending',
  success: 'all green',
  failure: 'one has failed',
} as const;

export function Evidence({ details: { evidence, task } }: { details: taskDetails.TaskDetails }) {
  const { head, checks, proof, review, notices } = evidence;
  return (
    <>
      {notices.map((notice) => (
        <p key={notice} class="task-warning">
          {notice}
        </p>
      ))}
      <Part
        name="Checks"
        head={head}
        of={checks}
        verdict={
          checks &&
          (checks.verdict === 'none' && checks.items.length > 0
            ? ['None needed', 'quiet']
            : CHECKS[checks.verdict])
        }
      >
        <ul>
          {checks?.items.map((check, index) => (
            <Check key={index} check={check} />
          ))}
        </ul>
        {task.pull_request && <p class="hint">CI in Gitea: {STATUSES[task.pull_request.checks]}</p>}
      </Part>
      <Part name="Proof" head={head} of={proof} verdict={proof && proofVerdict(proof)}>
        {proof && <Proof proof={proof} />}
        {proof?.cause && <p class="hint">WHOOSH asks for no proof, because {PROOF_CAUSES[proof.cause]}.</p>}
      </Part>
      {evidence.untested && <Untested head={head} found={evidence.untested} />}
      <Part
        name="Review"
        head={head}
        of={review}
        verdict={
          review &&
          (review.outcome === 'approved' ? ['No blocking defect', 'good'] : ['Changes needed', 'bad'])
        }
      >
        {evidence.no_review_reason !== null && (
          <p class="hint">No review of the newest commit: {evidence.no_review_reason}</p>
        )}
        <ul>
          {review?.findings.map(({ path, line, blocking, text }, index) => (
            <li key={index}>
              <details>
                <summary>
                  {blocking ? 'Blocking' : 'Remark'} <small>{[path, line].filter(Boolean).join(':')}</small>
                </summary>
                <Prose text={text} mediaType="text/markdown" />
              </details>
            </li>
          ))}
        </ul>
      </Part>
    </>
  );
}

/** It never blocks, so it has no colour. */
function Untested({ head, found }: { head: string | null; found: NonNullable<Found['untested']> }) {
  const { state, summary, places } = found;
  const verdict: Verdict = [places.length === 0 ? 'None named' : `${places.length} to read`, 'quiet'];
  return (
    <Part name="Untested changes" head={head} of={found} verdict={state === 'finished' ? verdict : null}>
      <p>
        {summary}
        {places.length > 0 && '. No test needs:'}
      </p>
      <ul>
        {places.map(({ path, line, kind, code, url }, index) => (
          <li key={index}>
            <GiteaLink url={url}>{`${path}:${line}`}</GiteaLink> {kind === 'deletion' && 'the removal of '}
            <code>{code}</code>
          </li>
        ))}
      </ul>
    </Part>
  );
}

function proofVerdict({
  verdict,
  finding,
  cause,
  is_passed: isPassed,
  ...rest
}: NonNullable<Found['proof']>): Verdict {
  if (lacksConsent(rest)) return ['Tests weakened', 'bad'];
  if (finding === 'new_code') return ['New code', isPassed ? 'good' : 'wait'];
  if (verdict !== 'proven' && isPassed === true) return ['Needs none', 'good'];
  const [text, tone] = PROOFS[finding ?? verdict];
  const isFailure = isPassed === false && cause === undefined && (finding ?? verdict) !== 'unknown';
  return [text, isFailure ? 'bad' : tone];
}

interface PartProps {
  readonly name: string;
  readonly head: string | null;
  readonly of: { readonly commit: string | null } | null;
  readonly verdict: Verdict | null;
  readonly children: ComponentChildren;
}

function Part({ name, head, of, verdict, children }: PartProps) {
  const [text, tone] = verdict ?? ['No result', 'quiet'];
  const commit = of?.commit ?? null;
  const isEarlier = commit !== null && commit !== head;
  return (
    <section class="task-evidence" aria-label={name}>
      <header>
        <h2>{name}</h2>
        <Chip state={text} tone={isEarlier ? 'quiet' : tone} />
      </header>
      {commit !== null && (
        <p class={isEarlier ? 'task-warning' : 'hint'}>
          {isEarlier ? 'About the earlier commit' : 'Commit'}{' '}
          <code>{commit.slice(0, COMMIT_CHARACTERS)}</code>
        </p>
      )}
      {children}
    </section>
  );
}

function Check({ check }: { check: work.CheckResult }) {
  const { name, status, output, note, new_failures: failures = [] } = check;
  const cause = causeOf(check);
  if (check.is_not_needed)
    return (
      <li>
        <code>{name}</code> <small>{NOT_NEEDED}</small>
      </li>
    );
  return (
    <li>
      <details>
        <summary>
          <code>{name}</code>{' '}
          <small class={status === 'failed' ? 'refused' : ''}>
            {cause === undefined ? CHECK[status] : `not checked, because ${CHECK_CAUSES[cause].reason}`}
            {check.tests && ` (${describeTests(check.tests)})`}
          </small>
        </summary>
        {note !== undefined && <p>{note}</p>}
        {check.next_step && <Prose text={check.next_step} mediaType="text/markdown" />}
        {cause !== undefined && <Prose text={CHECK_CAUSES[cause].nextStep} mediaType="text/markdown" />}
        {failures.length > 0 && <p>Fail only with the change: {failures.join(', ')}</p>}
        <pre class="verbatim">{output.trim() || 'No output.'}</pre>
      </details>
    </li>
  );
}

function Proof({ proof }: { proof: NonNullable<Found['proof']> }) {
  const { verdict, finding, kind, tests, weakened, note, is_kind_claimed: isClaimed } = proof;
  const needsNone =
    verdict !== 'proven' && !finding && ['documentation', 'tests', 'refactoring'].includes(kind);
  return (
    <>
      <p>{PROOFS[finding ?? verdict][2]}</p>
      <ul>
        {tests.map((name) => (
          <li key={name}>
            <code>{name}</code>
          </li>
        ))}
      </ul>
      {proof.failure && (
        <p>
          {tests.length > 1 ? 'The first one, without the change:' : 'Without the change:'}{' '}
          <code>{proof.failure}</code>
        </p>
      )}
      {needsNone && (
        <p>
          It needs none as a change of the kind “{kind}”{isClaimed && ', which is only the word of the agent'}
          .
        </p>
      )}
      {weakened.map((line) => (
        <p key={line} class="task-warning">
          Test removed or weakened: {line}
        </p>
      ))}
      {describeConsents(proof).map((line) => (
        <p key={line}>{line}.</p>
      ))}
      {proof.weakened_reason && <p>The agent's reason: {proof.weakened_reason}</p>}
      {note !== undefined && <p class="hint">{note}</p>}
    </>
  );
}
