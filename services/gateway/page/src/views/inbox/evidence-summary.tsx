import type { taskDetails } from '@whoosh/contracts';
import { plain, plural } from '../../live/format.ts';
import type { Tone } from '../../parts/chip.tsx';
import { Icon, type IconName } from '../../parts/icon.tsx';
import { describeConsents, lacksConsent } from '@whoosh/contracts/consent';

interface Line {
  readonly tone: Tone;
  readonly text: string;
  readonly note?: string | undefined;
  readonly output?: string | undefined;
  /** The commit that the line is about. */
  readonly commit?: string | null;
}

type Evidence = taskDetails.TaskEvidence;

const ICONS: Readonly<Record<Tone, IconName>> = {
  good: 'check',
  bad: 'cross',
  wait: 'alert',
  busy: 'clock',
  quiet: 'dash',
};
const OUTPUT_LINES_SHOWN = 8;
const CHECKS = {
  passed: ['good', 'The checks pass'],
  failed: ['bad', 'A check fails'],
  unknown: ['wait', 'The checks have no clear result'],
  none: ['quiet', 'The repository has no checks'],
  not_needed: ['quiet', 'The change needs no check'],
} as const;
const PROOFS = {
  proven: ['good', 'A test fails without the change and passes with it'],
  passes_without: ['wait', 'The tests also pass without the change'],
  new_code: ['quiet', 'The tests show new code, and no other behaviour'],
  flaky: ['wait', 'The tests of the change are flaky'],
  not_run: ['wait', 'The checks do not run the tests of the change'],
  no_test: ['quiet', 'The change has no test'],
  unknown: ['wait', 'It is unknown whether a test proves the change'],
} as const;
const REVIEWS = {
  approved: ['good', 'A second agent approves'],
  changes_requested: ['wait', 'A second agent requests changes'],
  failed: ['bad', 'The review by a second agent has failed'],
} as const;
const CI = {
  success: ['good', 'CI passes'],
  failure: ['bad', 'CI fails'],
  pending: ['busy', 'Waits for CI'],
} as const;

/** What speaks for and against a result, in one line each. The page of the task has the rest. */
export function EvidenceSummary({ details: { evidence, task } }: { details: taskDetails.TaskDetails }) {
  const ci = task.pull_request?.checks ?? 'none';
  const lines = [...linesOf(evidence), ...(ci === 'none' ? [] : [line(CI[ci])])];
  if (lines.length === 0) return null;
  return (
    <ul class="rows findings" aria-label="Evidence">
      {lines.map(({ tone, text, note, output, commit }) => (
        <li key={text} class={tone}>
          <Icon name={ICONS[tone]} />
          <div>
            {text}
            {commit && evidence.head && commit !== evidence.head && <b> (on an earlier commit)</b>}
            {note && <small>{note}</small>}
            {output && <pre class="verbatim">{output}</pre>}
          </div>
        </li>
      ))}
    </ul>
  );
}

function line([tone, text]: readonly [Tone, string], more: Partial<Line> = {}): Line {
  return { tone, text, ...more };
}

function linesOf({ checks, proof, review, notices }: Evidence): Line[] {
  const failed = checks?.items.find(({ status }) => status === 'failed');
  const findings = review?.findings.length ? ` (${plural(review.findings.length, 'finding')})` : '';
  return [
    checks &&
      line(CHECKS[checks.verdict === 'none' && checks.items.length > 0 ? 'not_needed' : checks.verdict], {
        commit: checks.commit,
        note: checks.items
          .map(({ name, status, is_not_needed: isNotNeeded }) =>
            status === 'passed' ? name : `${name}: ${isNotNeeded ? 'not needed' : plain(status)}`,
          )
          .join(' · '),
        output: failed?.output.trimEnd().split('\n').slice(-OUTPUT_LINES_SHOWN).join('\n'),
      }),
    proof &&
      line(PROOFS[proof.finding ?? proof.verdict], {
        commit: proof.commit,
        note: [...proof.tests, proof.note].filter(Boolean).join(' · '),
      }),
    proof?.weakened.length
      ? line(
          lacksConsent(proof) ? ['bad', 'The change weakens tests'] : ['good', 'Tests change with consent'],
          { note: [...proof.weakened, ...describeConsents(proof)].join(' · ') },
        )
      : null,
    review && line(REVIEWS[review.outcome], { commit: review.commit, note: `${review.summary}${findings}` }),
    ...notices.map((notice) => line(['wait', notice])),
  ].filter((one) => one !== null);
}
