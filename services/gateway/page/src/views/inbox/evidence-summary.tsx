import type { taskDetails } from '@whoosh/contracts';
import { REVIEWS, STATES, taskRows } from '@whoosh/pull-request-text/rows';
import { plural } from '@whoosh/stdx/words';
import { toneOf } from '../../parts/chip.tsx';
import { Icon } from '../../parts/icon.tsx';

const ICONS = { good: 'check', bad: 'cross', wait: 'alert', busy: 'clock', quiet: 'dash' } as const;
const OUTPUT_LINES_SHOWN = 8;

/** What speaks for and against a result, in one line each. The page of the task has the rest. */
export function EvidenceSummary({ details: { evidence, task } }: { details: taskDetails.TaskDetails }) {
  const { head, review, notices } = evidence;
  const line = (text: string, state: keyof typeof STATES, commit?: string | null, note = '', output = '') => {
    const isEarlier = commit && head && commit !== head;
    const tone = isEarlier ? 'quiet' : toneOf(STATES[state].result);
    return (
      <li key={text} class={tone}>
        <Icon name={ICONS[tone]} />
        <div>
          {text}
          {isEarlier && <b> (on an earlier commit)</b>}
          {note && <small>{note}</small>}
          {output && <pre class="verbatim">{output.split('\n').slice(-OUTPUT_LINES_SHOWN).join('\n')}</pre>}
        </div>
      </li>
    );
  };
  const ci = task.pull_request?.checks ?? 'none';
  const said = review && { ...review, ...REVIEWS[review.outcome] };
  const findings = review?.findings.length ? ` (${plural(review.findings.length, 'finding')})` : '';
  const items = [
    ...taskRows(evidence).map(({ name, state, lines, commit, checks }) => {
      const output = checks.find(({ status }) => status === 'failed')?.output.trimEnd();
      const title = state === 'info' ? name : `${name}: ${STATES[state].result}`;
      return line(title, state, commit, lines.join('. '), output);
    }),
    said && line(`Review: ${said.label}`, said.state, said.commit, said.summary + findings),
    ...notices.map((notice) => line(notice, 'pending')),
    ci !== 'none' && line(`CI in Gitea: ${ci}`, ci),
  ];
  if (!items.some(Boolean)) return null;
  return (
    <ul class="rows findings" aria-label="Evidence">
      {items}
    </ul>
  );
}
