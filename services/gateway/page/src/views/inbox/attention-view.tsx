import { useState } from 'preact/hooks';
import { messageOf } from '../../live/api.ts';
import type { DeadLetter, LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { Ago, Empty } from '../../parts/bits.tsx';
import { ConfirmButton } from '../../parts/confirm-button.tsx';
import { inline } from '../../parts/markdown.ts';
import type { AttentionItem } from './attention.ts';
import { useAttention, useIsWorkLoading } from './use-attention.ts';

/** Everything that needs a person, the worst first. */
export function AttentionView({ live }: { live: LiveData }) {
  const items = useAttention(live);
  const loaded = useObservable(live.loaded);
  const isLoading = useIsWorkLoading(live);
  const isUser = loaded.has('dead letters') && live.deadLetters.value === undefined;
  return (
    <>
      {items.length > 0 && <AttentionList live={live} items={items} />}
      {items.length === 0 && isLoading && <Empty title="Loading …">{null}</Empty>}
      {items.length === 0 && !isLoading && (
        <Empty title="No problems, and no task waits for you">
          The plan of a council waits in its own pull request. Merge it, and agents work on its steps.
        </Empty>
      )}
      {isUser && <p class="hint">Only admins see dead letters and problems of the services.</p>}
    </>
  );
}

export function AttentionList({ live, items }: { live: LiveData; items: readonly AttentionItem[] }) {
  return (
    <ul class="card attention">
      {items.map((item) => (
        <li key={item.key} class={item.urgency}>
          <p class="kind">{item.kind}</p>
          <div>
            <h3>{item.name}</h3>
            <p class="why">
              {inline(item.reason)} {item.quote && <q class="foreign">{item.quote}</q>}
            </p>
            <p class="advice">
              {inline(item.advice)} {item.link && <ItemLink {...item.link} />}
            </p>
            {item.deadLetter && <DeadLetterActions live={live} letter={item.deadLetter} />}
          </div>
          {item.since !== null && <Ago at={item.since} />}
        </li>
      ))}
    </ul>
  );
}

function ItemLink({ text, href }: NonNullable<AttentionItem['link']>) {
  if (href.startsWith('#')) return <a href={href}>{text}</a>;
  return (
    <a href={href} target="_blank" rel="noreferrer noopener">
      {text}
    </a>
  );
}

/** Buttons to handle a message again, or to delete it. The second button asks for a confirmation. */
function DeadLetterActions({ live, letter }: { live: LiveData; letter: DeadLetter }) {
  const [error, setError] = useState('');
  const run = async (request: () => Promise<unknown>) => {
    try {
      await request();
      await live.load('dead letters');
    } catch (cause) {
      setError(messageOf(cause));
    }
  };
  const path = `/api/v1/dead-letters/${letter.id}`;
  return (
    <span class="actions">
      {letter.is_replayable && (
        <button type="button" onClick={() => void run(() => live.api.post(`${path}/replay`))}>
          Try again
        </button>
      )}
      <ConfirmButton
        label="Delete message"
        question="Delete permanently?"
        onConfirm={() => void run(() => live.api.delete(path))}
      />
      {error && <small class="refused">{error}</small>}
    </span>
  );
}
