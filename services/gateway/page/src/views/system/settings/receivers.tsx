import { useState } from 'preact/hooks';
import type { needs } from '@whoosh/contracts';
import type { LiveData } from '../../../live/live-data.ts';
import { useRequest } from '../../../live/use-request.ts';
import { useResource } from '../../../live/use-resource.ts';
import { ErrorAlert, Unloaded } from '../../../parts/bits.tsx';

const PATH = '/api/v1/receivers';

export function ReceiversView({ live }: { live: LiveData }) {
  const { data, error } = useResource<{ items: needs.ReceiverView[] }>(live, PATH);
  if (data === undefined) return <Unloaded what="receivers" error={error} />;
  return (
    <div class="values">
      <section class="card">
        <h3>Messages</h3>
        <p class="hint">
          A chat gets one message for each new need and each ready pull request. Name it in settings.env, with
          slack+, mattermost+, discord+, matrix+ or ntfy+ before its address, and run <code>whoosh up</code>:
        </p>
        <p>
          <code>WHOOSH_RECEIVERS=team=slack+https://hooks.slack.com/…</code>
        </p>
        {data.items.map((receiver) => (
          <ReceiverRow key={receiver.name} live={live} receiver={receiver} />
        ))}
      </section>
    </div>
  );
}

function ReceiverRow({
  live,
  receiver: { name, format, problem },
}: {
  live: LiveData;
  receiver: needs.ReceiverView;
}) {
  const [tested, setTested] = useState<needs.ReceiverView>();
  const { isBusy, error, run } = useRequest();
  const test = async () => {
    setTested(undefined);
    setTested(await live.api.post<needs.ReceiverView>(`${PATH}/${name}/test`, {}));
  };
  return (
    <div>
      <b>{name}</b> ({format === 'events' ? 'a program, which gets all events' : format}){' '}
      {format !== 'events' && (
        <button
          type="button"
          aria-label={`Send a test to ${name}`}
          disabled={isBusy}
          onClick={() => void run(test)}
        >
          Send a test
        </button>
      )}
      <p class="hint" role="status">
        {tested?.problem === null && 'It has accepted the message.'}
      </p>
      <ErrorAlert error={error || ((tested ? tested.problem : problem) ?? undefined)} />
    </div>
  );
}
