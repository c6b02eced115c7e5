import { CRITERION_WORDS } from '@whoosh/contracts/words';
import { type Brief } from '../../live/views.ts';
import { Chip } from '../../parts/chip.tsx';
import { inline } from '../../live/markdown.ts';

const TONES = { passed: 'good', failed: 'bad', unknown: 'quiet', for_person: 'wait' } as const;

/** The acceptance criteria of a project, each with what was run for it. */
export function Criteria({ brief: { criteria, tested_commit: commit, product } }: { brief: Brief }) {
  if (criteria.length === 0) return null;
  const folded = product ? criteria.filter(({ status }) => status === 'passed') : [];
  const shown = criteria.filter((each) => !folded.includes(each));
  return (
    <section class="criteria">
      <h2>Criteria {commit && <small>tested at {commit.slice(0, 7)}</small>}</h2>
      {shown.length > 0 && <Rows label="Criteria" criteria={shown} />}
      {folded.length > 0 && (
        <details>
          <summary>Criteria that pass ({folded.length})</summary>
          <Rows label="Criteria that pass" criteria={folded} />
        </details>
      )}
    </section>
  );
}

function Rows({ label, criteria }: { label: string; criteria: Brief['criteria'] }) {
  return (
    <ul class="rows" aria-label={label}>
      {criteria.map(({ id, status, text, evidence, is_pending: isPending }) => (
        <li key={id}>
          {isPending === true ? (
            <Chip state="not built yet" />
          ) : (
            <Chip state={CRITERION_WORDS[status]} tone={TONES[status]} />
          )}
          <div>
            <span class="number">{id}</span> {inline(text)}
            {evidence && (
              <details open={status === 'failed'}>
                <summary>Evidence</summary>
                <pre class="verbatim">{evidence}</pre>
              </details>
            )}
          </div>
        </li>
      ))}
    </ul>
  );
}
