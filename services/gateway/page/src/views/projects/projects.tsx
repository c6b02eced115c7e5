import { useState } from 'preact/hooks';
import { addressOf } from '../../live/address.ts';
import type { Page } from '../../live/api.ts';
import { capitalized, issueName } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { mayWriteSomewhere } from '../../live/rights.ts';
import { setFilters, useAddress } from '../../live/use-address.ts';
import { useResource } from '../../live/use-resource.ts';
import { type Brief } from '../../live/views.ts';
import { Ago, Empty, LinkButton, Unloaded } from '../../parts/bits.tsx';
import { Chip } from '../../parts/chip.tsx';
import { useRowKeys } from '../../parts/keys.ts';
import { PageHeader } from '../../parts/page-header.tsx';
import { projectName } from './progress.ts';
import { ProjectCost, StepBar } from './project-figures.tsx';

const PAGE_ITEMS = 50;
const STAGES = ['planning', 'plan_in_review', 'building', 'verifying', 'needs_you', 'done', 'cancelled'];

/** One row for each Design Brief, the newest first. */
export function ProjectsView({ live }: { live: LiveData }) {
  const asked = useAddress().query.get('stage');
  const stage = STAGES.find((one) => one === asked) ?? '';
  const mayOrder = mayWriteSomewhere(useObservable(live.session));
  useRowKeys('a.project-row');
  return (
    <>
      <PageHeader title="Projects">
        <select
          aria-label="Stage"
          value={stage}
          onChange={(event) => setFilters({ stage: event.currentTarget.value })}
        >
          <option value="">All stages</option>
          {STAGES.map((one) => (
            <option key={one} value={one}>
              {capitalized(one.replaceAll('_', ' '))}
            </option>
          ))}
        </select>
        {mayOrder && <LinkButton href="#/new?kind=brief">New project</LinkButton>}
      </PageHeader>
      <ProjectRows key={stage} live={live} stage={stage} cursor="" />
    </>
  );
}

/** One page of the list. It shows the next page below itself on request. */
function ProjectRows({ live, stage, cursor }: { live: LiveData; stage: string; cursor: string }) {
  const changed = useObservable(live.briefs);
  const [isContinued, setContinued] = useState(false);
  const query = new URLSearchParams({
    limit: String(PAGE_ITEMS),
    ...(stage && { stage }),
    ...(cursor && { cursor }),
  });
  // Only a new project, or a new stage under a filter, changes which rows there are.
  const version = cursor ? '' : stage ? [...changed.values()].map((one) => one.stage).join() : changed.size;
  const { data, error } = useResource<Page<Brief>>(live, `/api/v1/briefs?${query.toString()}`, version);
  if (data === undefined) return <Unloaded what="projects" error={error} />;
  if (data.items.length === 0 && cursor === '') {
    return (
      <Empty title={stage ? 'No project is in this stage' : 'No projects yet'}>
        A project begins with a Design Brief: an issue with “Design Brief” in its title and the label{' '}
        <code>chorus-entrypoint</code>. A council plans it, and agents build its steps.
      </Empty>
    );
  }
  const newest = (brief: Brief) => {
    const other = changed.get(brief.id);
    return other && other.revision > brief.revision ? other : brief;
  };
  return (
    <>
      {error && (
        <p class="reason" role="alert">
          Cannot update the projects: {error}
        </p>
      )}
      <ul class="rows projects">
        {data.items.map((brief) => (
          <ProjectRow key={brief.id} brief={newest(brief)} />
        ))}
      </ul>
      {data.next_cursor !== null &&
        (isContinued ? (
          <ProjectRows live={live} stage={stage} cursor={data.next_cursor} />
        ) : (
          <button type="button" onClick={() => setContinued(true)}>
            Show older projects
          </button>
        ))}
    </>
  );
}

function ProjectRow({ brief }: { brief: Brief }) {
  return (
    <li>
      <a class="row project-row" href={addressOf('projects', brief.id)}>
        <span class="name">
          <b class="cut" title={brief.title}>
            {projectName(brief.title)}
          </b>
          <small class="cut">
            {issueName(brief)} · {brief.text}
          </small>
        </span>
        <Chip state={brief.stage} />
        <StepBar steps={brief.steps} />
        <span class="spent">
          <ProjectCost brief={brief} />
        </span>
        <Ago at={brief.updated_at} />
      </a>
    </li>
  );
}
