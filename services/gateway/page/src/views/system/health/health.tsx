import type { gateway } from '@whoosh/contracts';
import { clock, plain } from '../../../live/format.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { useObservable } from '../../../live/observable.ts';
import { isAdmin } from '../../../live/rights.ts';
import { useParts } from '../../../live/use-resource.ts';
import { type Health } from '../../../live/views.ts';
import { Ago } from '../../../parts/bits.tsx';
import { Chip, type Tone } from '../../../parts/chip.tsx';

const EVENTS_SHOWN = 60;
const COMPONENTS = {
  database: 'PostgreSQL',
  nats: 'NATS',
  gitea: 'Gitea',
  backbeat: 'BACKBEAT',
  docker_swarm: 'Docker Swarm',
} as const;
const TONES: Readonly<Record<gateway.ComponentHealth['status'], Tone>> = {
  healthy: 'good',
  degraded: 'wait',
  unhealthy: 'bad',
  unknown: 'quiet',
  disabled: 'quiet',
};

/** Whether WHOOSH and this page work, and what has happened since the page was opened. */
export function HealthView({ live }: { live: LiveData }) {
  useParts(live, 'BACKBEAT');
  const health = useObservable(live.health);
  const session = useObservable(live.session);
  const connection = useObservable(live.connection);
  const errors = useObservable(live.errors);
  const letters = useObservable(live.deadLetters)?.length ?? 0;
  const jobs = useObservable(live.backbeat)?.active_operations ?? [];
  return (
    <div class="health">
      <section class="stack">
        <ul class="rows" aria-label="Health">
          <Line name="This page" state={connection} tone={connection === 'live' ? 'good' : 'bad'} />
          {[...errors].map(([part, error]) => (
            <Line key={part} name={`List of ${part}`} state="not loaded" tone="bad" note={error} />
          ))}
          {health && <Components health={health} />}
        </ul>
        {letters > 0 && <a href="#/inbox">The inbox has dead letters.</a>}
        {!isAdmin(session) && <p class="hint">Only admins see the state of the services.</p>}
        {jobs.length > 0 && (
          <p class="line">
            Background jobs:{' '}
            {jobs.map(({ id, phase, notes }) => notes ?? `${plain(id)} (${plain(phase)})`).join(', ')}
          </p>
        )}
      </section>
      <RecentEvents live={live} />
    </div>
  );
}

function Components({ health: { components, problems, sandbox } }: { health: Health }) {
  return (
    <>
      {problems.length === 0 && <Line name="Services" state="no problems" tone="good" />}
      {problems.map(({ kind, service, name, error, since }) => (
        <Line
          key={`${kind} ${service} ${name}`}
          name={name === service ? name : `${service}: ${name}`}
          state="problem"
          tone="bad"
          note={error}
          since={since}
        />
      ))}
      {Object.entries(COMPONENTS).map(([key, name]) => {
        const { status, note } = components[key as keyof typeof COMPONENTS];
        return <Line key={key} name={name} state={status} tone={TONES[status]} note={note} />;
      })}
      {sandbox?.is_on === true && <Line name="Sandbox" state="on" tone="good" />}
      {sandbox?.is_on === false && (
        <Line
          name="Sandbox"
          state="off"
          tone="wait"
          note={
            sandbox.shares_container
              ? 'The scripts of a task can read the secrets of WHOOSH. Start it with whoosh compose up.'
              : 'The scripts of a task can read the files of the user who runs WHOOSH. Start it with --sandbox.'
          }
        />
      )}
    </>
  );
}

interface LineProps {
  readonly name: string;
  readonly state: string;
  readonly tone: Tone;
  readonly note?: string | undefined;
  readonly since?: string | null;
}

function Line({ name, state, tone, note, since }: LineProps) {
  return (
    <li class="row">
      <p>
        {name} {note && <small>{note}</small>}
      </p>
      {since && <Ago at={since} />}
      <Chip state={state} tone={tone} />
    </li>
  );
}

function RecentEvents({ live }: { live: LiveData }) {
  const activity = useObservable(live.activity);
  return (
    <section>
      <h2>Recent events</h2>
      {activity.length === 0 && <p class="hint">Nothing has happened since this page was opened.</p>}
      <ol class="feed">
        {activity.slice(0, EVENTS_SHOWN).map(({ id, tone, at, noun, happened, name, detail }) => (
          <li key={id} class={tone}>
            <time dateTime={at}>{clock(at)}</time>
            <span class="noun">{plain(noun)}</span>
            <p>
              <b>{happened}</b> {name}
              {detail && <small>{detail}</small>}
            </p>
          </li>
        ))}
      </ol>
    </section>
  );
}
