import type { insights } from '@whoosh/contracts';
import { plural } from '@whoosh/stdx/words';
import { useMemo, useState } from 'preact/hooks';
import { addressOf, formatAddress } from '../../live/address.ts';
import { dollars } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { setFilters, useAddress } from '../../live/use-address.ts';
import { useResource } from '../../live/use-resource.ts';
import { Empty } from '../../parts/bits.tsx';
import { PageHeader } from '../../parts/page-header.tsx';
import { FigurePlot, Swatch } from './figure-plot.tsx';
import { FigureTable } from './figure-table.tsx';
import { FIGURES, formatDays, formatFigure, groupName, listLines } from './figures.ts';

type Insights = insights.Insights;

/** The address has the same names as the REST API. */
const FILTERS = ['days', 'to', 'interval', 'by', 'repository_id', 'profile', 'work'];
const DAYS_DEFAULT = '30';
const PERIODS = ['7', DAYS_DEFAULT, '90', '365'];
const ROWS_FOLDED = 10;

export function InsightsView({ live }: { live: LiveData }) {
  const { query } = useAddress();
  const filters = new URLSearchParams([...query].filter(([name]) => FILTERS.includes(name)));
  // The figures change when a pull request ends.
  const ended = [...useObservable(live.tasks).values()].filter(({ pull_request: pull }) =>
    ['merged', 'closed'].includes(pull?.state ?? ''),
  ).length;
  const { data, error, isMissing } = useResource<Insights>(
    live,
    `/api/v1/insights?${filters.toString()}`,
    ended,
  );
  return (
    <div class="insights" aria-busy={!data && error === undefined}>
      <PageHeader title="Insights" facts={<Facts data={data} query={query} />}>
        <Choices query={query} />
      </PageHeader>
      {error !== undefined && (
        <p class="refused" role="alert">
          Cannot load the insights: {error}{' '}
          {isMissing && <a href={addressOf('insights')}>Remove the filters</a>}
        </p>
      )}
      {data && <Report data={data} query={query} />}
      {!data && error === undefined && <Empty title="Loading insights …">{null}</Empty>}
    </div>
  );
}

function Facts({ data, query }: { data: Insights | undefined; query: URLSearchParams }) {
  const remove = (filter: string, name: string | null) =>
    query.has(filter) && (
      <button
        type="button"
        aria-label={`Remove the filter ${name}`}
        onClick={() => setFilters({ [filter]: '' })}
      >
        {name} ×
      </button>
    );
  return (
    <>
      <span>{data ? `${formatDays(data, true)}, by ${data.interval} in UTC` : '\u00a0'}</span>
      {remove('repository_id', data?.repositories[0]?.name ?? 'One repository')}
      {remove('profile', query.get('profile'))}
    </>
  );
}

function Choices({ query }: { query: URLSearchParams }) {
  const days = query.get('days') ?? DAYS_DEFAULT;
  return (
    <>
      <select
        aria-label="Period"
        value={days}
        onChange={({ currentTarget }) => setFilters({ days: currentTarget.value, interval: '' })}
      >
        {[...new Set([...PERIODS, days])].map((each) => (
          <option key={each} value={each}>
            {query.has('to') ? '' : 'Last '}
            {each === '1' ? 'day' : `${each} days`}
          </option>
        ))}
      </select>
      <select
        aria-label="Grouping"
        value={query.get('by') ?? ''}
        onChange={({ currentTarget }) => setFilters({ by: currentTarget.value })}
      >
        <option value="">All together</option>
        <option value="repository">By repository</option>
        <option value="profile">By profile</option>
      </select>
      <select
        aria-label="Kind of work"
        value={query.get('work') ?? ''}
        onChange={({ currentTarget }) => setFilters({ work: currentTarget.value })}
      >
        <option value="">All work</option>
        <option value="requested">Requested</option>
        <option value="upkeep">Upkeep</option>
      </select>
    </>
  );
}

function Report({ data, query }: { data: Insights; query: URLSearchParams }) {
  const lines = useMemo(() => listLines(data), [data]);
  const { total, definitions } = data;
  if (total.merged + total.closed === 0 && total.cost_usd === 0)
    return (
      <>
        <Empty title="No pull request has ended in this period">
          The figures appear when a pull request of WHOOSH is merged or closed.
        </Empty>
        <Notes data={data} />
      </>
    );
  const by = query.get('by');
  const groups = by === 'profile' ? data.profiles.length : data.repositories.length;
  const overTime = lines.flatMap(({ name, points }) =>
    points
      .toReversed()
      .map((figures) => ({ name: `${by ? `${name}, ` : ''}${formatDays(figures)}`, figures })),
  );
  return (
    <>
      {by && (
        <ul class="lines" aria-label="Lines of the plots">
          {lines.map(({ name }, index) => (
            <li key={index}>
              <Swatch index={index} /> {name}
            </li>
          ))}
          {groups > lines.length && (
            <li class="hint">These have the most pull requests. Choose another one in the table.</li>
          )}
        </ul>
      )}
      <div class="figures">
        {FIGURES.map((figure) => (
          <section key={figure.key} aria-label={figure.title}>
            <h2>{figure.title}</h2>
            <p class="headline">
              <strong>{formatFigure(figure, total)}</strong>
              <small>{figure.basis(total).filter(Boolean).join(' · ')}</small>
            </p>
            {total[figure.key] !== null && <FigurePlot figure={figure} lines={lines} />}
            <details open={total[figure.key] === null}>
              <summary>Definition</summary>
              <p>{definitions[figure.key]}</p>
            </details>
          </section>
        ))}
      </div>
      <details class="over-time">
        <summary>The plots as a table</summary>
        <FigureTable label="Figures over time" first="Period" rows={overTime} />
      </details>
      <Groups
        title="Repositories"
        groups={data.repositories}
        leftOut={data.left_out.repositories}
        query={query}
      />
      <Groups title="Profiles" groups={data.profiles} leftOut={data.left_out.profiles} query={query} />
      <Notes data={data} />
    </>
  );
}

interface GroupsProps {
  readonly title: 'Repositories' | 'Profiles';
  readonly groups: readonly insights.Group[];
  readonly leftOut: number;
  readonly query: URLSearchParams;
}

function Groups({ title, groups, leftOut, query }: GroupsProps) {
  const [isWhole, setWhole] = useState(false);
  const hrefOf = ({ name, repository_id: id }: insights.Group): string | undefined => {
    if (name === null) return undefined;
    const chosen = new URLSearchParams(query);
    chosen.set(id === undefined ? 'profile' : 'repository_id', id ?? name);
    return formatAddress({ place: 'insights', path: [], query: chosen });
  };
  const rows = (isWhole ? groups : groups.slice(0, ROWS_FOLDED)).map((figures) => ({
    name: groupName(figures),
    href: hrefOf(figures),
    figures,
  }));
  return (
    <section class="groups">
      <h2>{title}</h2>
      <FigureTable label={title} first={title === 'Profiles' ? 'Profile' : 'Repository'} rows={rows} />
      {groups.length > ROWS_FOLDED && (
        <button type="button" aria-expanded={isWhole} onClick={() => setWhole(!isWhole)}>
          {isWhole ? 'Show fewer' : `Show all ${groups.length}`}
        </button>
      )}
      {leftOut > 0 && <p class="hint">{leftOut} more with fewer pull requests count only in the totals.</p>}
    </section>
  );
}

function Notes({ data: { total, undated, is_current: isCurrent, definitions } }: { data: Insights }) {
  const apart = [
    total.unfinished_usd > 0 && `${dollars(total.unfinished_usd)} for work that has not ended`,
    total.other_usd > 0 &&
      `${dollars(total.other_usd)} for planning, answers and the pull requests of people`,
  ].filter(Boolean);
  return (
    <ul class="notes">
      {!isCurrent && (
        <li role="status">The newest merges or costs may be missing: WHOOSH could not read them yet.</li>
      )}
      {total.estimated_usd > 0 && (
        <li>≈ marks a cost that contains estimates, for example for an unknown price.</li>
      )}
      {apart.length > 0 && <li>Not in the figures: {apart.join(', and ')}.</li>}
      {undated > 0 && (
        <li>
          An earlier release has not stored the end of {plural(undated, 'pull request')}. No period counts
          them.
        </li>
      )}
      <li>{definitions.scope}</li>
    </ul>
  );
}
