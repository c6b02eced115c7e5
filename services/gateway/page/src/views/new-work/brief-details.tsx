import { useEffect, useState } from 'preact/hooks';
import { messageOf } from '../../live/api.ts';
import { withoutEscapes } from '../../live/format.ts';
import type { Brief, BriefSummary, LiveData, Task } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { Chip } from '../../parts/chip.tsx';
import { formatMarkdown, inline } from '../../parts/markdown.ts';
import { PullRequestLink } from '../../parts/work/task-links.tsx';

/** What happens now, and what the user must do. */
export function BriefNow({ task, summary }: { task: Task; summary: BriefSummary }) {
  const { stage, text, needs } = summary;
  const pull = stage === 'plan_in_review' && task.pull_request?.state === 'open' && task.pull_request;
  return (
    <>
      <p>
        {text.charAt(0).toUpperCase() + text.slice(1)}.{pull && <PullRequestLink {...pull} />}
      </p>
      {needs.map((need) => (
        <div key={need} class="need">
          <b>Your turn:</b> {formatMarkdown(withoutEscapes(need))}
        </div>
      ))}
    </>
  );
}

/** The steps and the criteria of a brief. */
export function BriefDetails({ live, id }: { live: LiveData; id: string }) {
  const brief = useObservable(live.briefs).get(id);
  const connection = useObservable(live.connection);
  const [error, setError] = useState<string>();
  // An event can have shortened texts, and the stream can have lost events.
  const shortened = brief?.is_shortened === true ? brief.revision : undefined;
  useEffect(() => {
    live.api.get<Brief>(`/api/v1/briefs/${id}`).then(
      (view) => {
        live.briefs.put([view]);
        setError(undefined);
      },
      (cause: unknown) => setError(messageOf(cause)),
    );
  }, [live, id, connection, shortened]);
  if (brief === undefined) return error === undefined ? null : <p class="hint">{error}</p>;
  return (
    <>
      {brief.steps.length > 0 && <StepTable brief={brief} />}
      {brief.criteria.length > 0 && (
        <ul class="criteria" aria-label="Criteria">
          {brief.criteria.map(({ id: name, status, text, evidence }) => (
            <li key={name}>
              <Chip state={status === 'for_person' ? 'for_a_person' : status} /> <b>{name}</b> {inline(text)}
              {evidence && (
                <details>
                  <summary>Evidence</summary>
                  <pre class="verbatim">{evidence}</pre>
                </details>
              )}
            </li>
          ))}
        </ul>
      )}
      {brief.open.map((item) => (
        <p key={item}>Open: {inline(withoutEscapes(item))}</p>
      ))}
      {brief.result && (
        <p>
          The result is in <PullRequestLink {...brief.result} />
        </p>
      )}
    </>
  );
}

function StepTable({ brief: { steps } }: { brief: Brief }) {
  return (
    <table>
      <thead>
        <tr>
          <th>Step</th>
          <th>After</th>
          <th>State</th>
        </tr>
      </thead>
      <tbody>
        {steps.map(({ step, title, issue, depends_on: after, status, reason, pull_request: pull }) => (
          <tr key={step}>
            <td class="main">
              {step}. {title} {issue !== null && <span class="number">#{issue}</span>}
              {pull && <PullRequestLink {...pull} />}
            </td>
            <td data-label="After">{after.join(', ') || '–'}</td>
            <td data-label="State">
              <Chip state={status} /> {reason && <small>{reason}</small>}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
