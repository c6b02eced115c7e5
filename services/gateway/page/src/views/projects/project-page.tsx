import { addressOf } from '../../live/address.ts';
import { capitalized, dayAndTime, issueName, withoutEscapes } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable, useTick } from '../../live/observable.ts';
import { mayWrite } from '../../live/rights.ts';
import { useResource } from '../../live/use-resource.ts';
import { type Brief } from '../../live/views.ts';
import { Empty, ExternalLink, LinkButton, Unloaded } from '../../parts/bits.tsx';
import { Chip } from '../../parts/chip.tsx';
import { inline } from '../../live/markdown.ts';
import { PageHeader } from '../../parts/page-header.tsx';
import { Prose } from '../../parts/prose.tsx';
import { RetryButton } from '../tasks/actions.tsx';
import { Councils } from './council.tsx';
import { Criteria } from './criteria.tsx';
import { Product } from './product.tsx';
import { projectName } from './progress.ts';
import { ProjectFigures } from './project-figures.tsx';
import { ProposedPlan } from './proposed-plan.tsx';
import { StepGraph } from './step-graph.tsx';

const PARENT = { name: 'Projects', href: addressOf('projects') };
/** The cost grows without an event. */
const COST_EVERY_MS = 15_000;

/** One Design Brief, from its council to the verified product. */
export function ProjectPage({ live, id }: { live: LiveData; id: string }) {
  const session = useObservable(live.session);
  const task = useObservable(live.tasks).get(id);
  const changed = useObservable(live.briefs).get(id);
  const tick = useTick(task?.state === 'working' ? COST_EVERY_MS : undefined);
  const path = `/api/v1/briefs/${encodeURIComponent(id)}`;
  const { data, error, isMissing } = useResource<Brief>(
    live,
    path,
    `${changed?.revision} ${task?.revision} ${tick}`,
  );
  if (data === undefined) {
    return (
      <>
        <PageHeader title={task ? projectName(task.title) : 'Project'} parent={PARENT} />
        {!isMissing && <Unloaded what="the project" error={error} />}
        {isMissing && task && (
          <Empty title="This project has not begun">
            <a href={addressOf('tasks', id)}>Its task</a> says what it waits for.
          </Empty>
        )}
        {isMissing && !task && (
          <Empty title="No such project">It does not exist, or you may not read its repository.</Empty>
        )}
      </>
    );
  }
  const brief = changed && !changed.is_shortened && changed.revision > data.revision ? changed : data;
  const mayRetry =
    task !== undefined &&
    (task.state === 'failed' || task.state === 'stopped') &&
    brief.plan?.state !== 'merged';
  return (
    <>
      <PageHeader title={projectName(brief.title)} parent={PARENT} facts={<Facts brief={brief} />}>
        <PullButtons brief={brief} />
        {mayRetry && mayWrite(session, brief.repository_id) && <RetryButton live={live} task={task} />}
        <LinkButton href={addressOf('tasks', id)}>Timeline</LinkButton>
      </PageHeader>
      <div class="project stack">
        {error && (
          <p class="reason" role="alert">
            Cannot update the project: {error}
          </p>
        )}
        <Needs brief={brief} />
        {brief.proposed && <ProposedPlan plan={brief.proposed} />}
        {brief.product && <Product live={live} brief={brief} product={brief.product} />}
        <ProjectFigures brief={brief} />
        {brief.steps.length > 0 && <StepGraph steps={brief.steps} />}
        <div class="project-columns">
          <Criteria brief={brief} />
          <div class="stack">
            <OpenPoints brief={brief} />
            <Councils live={live} brief={brief} />
          </div>
        </div>
      </div>
    </>
  );
}

function Facts({ brief }: { brief: Brief }) {
  const { stage, url, text, attempt, project_branch: branch, milestone_url: milestone } = brief;
  return (
    <>
      <Chip state={stage} />
      <ExternalLink href={url}>{issueName(brief)}</ExternalLink>
      {attempt > 1 && <span>attempt {attempt}</span>}
      <span role="status">{capitalized(text)}</span>
      {branch && <code>{branch}</code>}
      {milestone && <ExternalLink href={milestone}>Milestone</ExternalLink>}
    </>
  );
}

function PullButtons({ brief: { plan, amendment, result } }: { brief: Brief }) {
  return Object.entries({ plan, amendment, result }).map(
    ([name, pull]) =>
      pull && (
        <LinkButton key={name} href={pull.url} isPrimary={pull.state === 'open'}>
          {pull.state === 'open' ? `Review the ${name}` : capitalized(name)} #{pull.number}
        </LinkButton>
      ),
  );
}

function Needs({ brief: { needs, url } }: { brief: Brief }) {
  if (needs.length === 0) return null;
  return (
    <section class="needs">
      <h2>Needs a person</h2>
      {needs.map((need) => (
        <Prose key={need} text={withoutEscapes(need)} mediaType="text/markdown" />
      ))}
      {url && <ExternalLink href={url}>Open the issue</ExternalLink>}
    </section>
  );
}

function OpenPoints({ brief: { open, question } }: { brief: Brief }) {
  return (
    <>
      {question && (
        <section class="asked">
          <h2>The council’s question</h2>
          <p>{inline(question.text)}</p>
          <p class="reason">
            {question.answer === null ? 'Proposal' : 'Answer'}: {inline(question.answer ?? question.proposal)}
          </p>
          {question.state === 'open' && (
            <p class="hint">
              Without a comment on the issue by {dayAndTime(question.answer_by)}, the proposal holds.
            </p>
          )}
        </section>
      )}
      {open.length > 0 && (
        <section>
          <h2>Still open</h2>
          <ul class="open-points">
            {open.map((point) => (
              <li key={point}>{inline(withoutEscapes(point))}</li>
            ))}
          </ul>
        </section>
      )}
    </>
  );
}
