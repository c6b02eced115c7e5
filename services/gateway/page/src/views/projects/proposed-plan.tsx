import { withoutEscapes } from '../../live/format.ts';
import { inline } from '../../live/markdown.ts';
import { type Brief } from '../../live/views.ts';
import { Prose } from '../../parts/prose.tsx';
import { type Step } from './progress.ts';
import { StepGraph } from './step-graph.tsx';

type Proposed = NonNullable<Brief['proposed']>;

const NOT_BEGUN = {
  id: '',
  kind: 'planned',
  status: 'waiting',
  reason: null,
  issue: null,
  task_id: null,
  pull_request: null,
} as const;

/** The plan or the amendment that waits for its merge. */
export function ProposedPlan({ plan }: { plan: Proposed }) {
  const { changes, problems, summary, on_merge: onMerge, pull_request: number } = plan;
  return (
    <section class="proposed stack" aria-label="In review">
      <List title="This plan is invalid" lines={problems} />
      <div>
        <h2>{changes === undefined ? `What #${number} will build` : `What #${number} changes`}</h2>
        {changes === undefined && summary !== null && <p>{inline(summary)}</p>}
        {changes?.length === 0 && <p>No step, criterion or command changes. The diff shows the rest.</p>}
        {changes && <Prose text={changes.map((line) => `- ${line}`).join('\n')} mediaType="text/markdown" />}
        <Prose text={withoutEscapes(onMerge)} mediaType="text/markdown" />
      </div>
      <List title="Open questions" lines={plan.open_questions} />
      <List title="Dissent" lines={plan.dissent} />
      {changes === undefined ? (
        <WholePlan plan={plan} />
      ) : (
        <details>
          <summary>The whole plan with this amendment</summary>
          <WholePlan plan={plan} hasGraph={false} />
        </details>
      )}
    </section>
  );
}

/** @param hasGraph false where the page has the graph of the running project */
function WholePlan({ plan, hasGraph = true }: { plan: Proposed; hasGraph?: boolean }) {
  const { criteria, commands, rules_file: rules } = plan;
  const steps = plan.steps.map((step): Step => ({ ...NOT_BEGUN, ...step }));
  const stepLine = ({ step, title, depends_on: after }: Step) =>
    `${step}: ${title}${after.length === 0 ? '' : ` (after ${after.join(', ')})`}`;
  return (
    <div class="stack">
      {hasGraph && steps.length > 0 ? (
        <StepGraph steps={steps} />
      ) : (
        <List title="Steps" lines={steps.map(stepLine)} />
      )}
      <div class="project-columns">
        <div class="stack">
          <List
            title="Criteria"
            lines={criteria.map(
              ({ id, text, by_person: isByPerson }) =>
                `${id}: ${text}${isByPerson ? ' (you judge this)' : ''}`,
            )}
          />
          <List title="Assumptions" lines={plan.assumptions} />
          <List title="Out of scope" lines={plan.out_of_scope} />
        </div>
        <div>
          <h2>Commands that the merge allows</h2>
          {commands === '' ? (
            <p>The plan has no acceptance tests that WHOOSH can run.</p>
          ) : (
            <pre class="verbatim">{commands}</pre>
          )}
          {rules !== null && <pre class="verbatim">{`# .whoosh.yaml\n${rules}`}</pre>}
        </div>
      </div>
    </div>
  );
}

function List({ title, lines }: { title: string; lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <div>
      <h2>{title}</h2>
      <ul class="open-points">
        {lines.map((line, at) => (
          <li key={at}>{inline(line)}</li>
        ))}
      </ul>
    </div>
  );
}
