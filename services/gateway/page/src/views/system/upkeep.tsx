import type { upkeep } from '@whoosh/contracts';
import { useState } from 'preact/hooks';
import { addressOf } from '../../live/address.ts';
import { dollars } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useNow, useObservable } from '../../live/observable.ts';
import { mayWrite } from '../../live/rights.ts';
import { useRequest } from '../../live/use-request.ts';
import { useResource } from '../../live/use-resource.ts';
import { Ago, Empty, ErrorAlert, ExternalLink, Unloaded } from '../../parts/bits.tsx';
import { Chip } from '../../parts/chip.tsx';

/** No event tells of a change. */
const RELOAD_MS = 10_000;

export function UpkeepView({ live }: { live: LiveData }) {
  const [changes, setChanges] = useState(0);
  const version = `${changes} ${Math.floor(useNow() / RELOAD_MS)}`;
  const { data, error } = useResource<upkeep.Overview>(live, '/api/v1/upkeep', version);
  if (data === undefined) return <Unloaded what="upkeep" error={error} />;
  if (!data.is_allowed)
    return (
      <Empty title="Upkeep is off">
        WHOOSH can repair a red default branch, and do chores on a schedule. An operator turns this on with{' '}
        <code>WHOOSH_UPKEEP=on</code>.
      </Empty>
    );
  const { budget, items, problems, left_out: leftOut } = data;
  return (
    <div class="upkeep">
      <ErrorAlert error={error} />
      {budget && (
        <p class="hint">
          This month, upkeep has cost {dollars(budget.spent_usd)}
          {budget.limit_usd !== null && ` of ${dollars(budget.limit_usd)}`}.
        </p>
      )}
      {problems.map(({ repository, text }) => (
        <p key={repository} class="refused">
          {repository}: {text}
        </p>
      ))}
      {items.length === 0 && (
        <Empty title="No source is on">
          <code>upkeep</code> in <code>.whoosh.yaml</code> on the default branch turns one on.
        </Empty>
      )}
      {[...Map.groupBy(items, ({ repository }) => repository)].map(([repository, sources]) => (
        <section key={repository} class="card">
          <h3>{repository}</h3>
          <ul>
            {sources.map((source) => (
              <SourceRow
                key={source.name}
                live={live}
                source={source}
                onChange={() => setChanges(changes + 1)}
              />
            ))}
          </ul>
        </section>
      ))}
      {leftOut > 0 && <p class="hint">{leftOut} more sources do not fit here.</p>}
    </div>
  );
}

function SourceRow(props: { live: LiveData; source: upkeep.SourceView; onChange: () => void }) {
  const { live, source, onChange } = props;
  const { name, state, reason, next_run_at: next, last_run: last, repository_id: id } = source;
  const { isBusy, error, run } = useRequest();
  const session = useObservable(live.session);
  const [isAsked, setAsked] = useState(false);
  const button = (action: upkeep.Action, label: string) => {
    const send = async () => {
      await live.api.post(`/api/v1/repositories/${id}/upkeep`, { source: name, action });
      setAsked(action === 'run');
      onChange();
    };
    return (
      <button type="button" disabled={isBusy} aria-label={`${label}: ${name}`} onClick={() => void run(send)}>
        {label}
      </button>
    );
  };
  return (
    <li>
      <div>
        <b>{name}</b> <Chip state={state} />
        {reason && <p>{reason}</p>}
        {source.notices?.map((notice) => (
          <p key={notice}>{notice}</p>
        ))}
        <p>{last ? <LastRun run={last} url={source.repository_url} /> : 'It has not run yet.'}</p>
        {next && (
          <p class="hint">
            Next run: <time dateTime={next}>{new Date(next).toLocaleString()}</time>
          </p>
        )}
        <p role="status">{isAsked && 'You have asked for a run.'}</p>
        <ErrorAlert error={error} />
      </div>
      {mayWrite(session, id) && (
        <div>
          {state !== 'paused' && button('run', 'Run now')}{' '}
          {state === 'paused' ? button('resume', 'Resume') : button('pause', 'Pause')}
        </div>
      )}
    </li>
  );
}

function LastRun({ run, url }: { run: upkeep.RunView; url: string }) {
  const number = run.pull_request ?? run.issue;
  return (
    <>
      Last run <Ago at={run.started_at} />
      {run.cost_usd !== null && `, for ${dollars(run.cost_usd)}`}: {run.text}{' '}
      {number !== null && <ExternalLink href={`${url}/issues/${number}`}>#{number}</ExternalLink>}{' '}
      {run.task_id !== null && <a href={addressOf('tasks', run.task_id)}>Task</a>}
    </>
  );
}
