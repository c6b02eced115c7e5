import { useEffect, useRef, useState } from 'preact/hooks';
import { addressOf } from '../../live/address.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { setFilters, useAddress } from '../../live/use-address.ts';
import { Ago, EmptyList, LoadError } from '../../parts/bits.tsx';
import { Icon, type IconName } from '../../parts/icon.tsx';
import { useKeys } from '../../parts/keys.ts';
import { PageHeader } from '../../parts/page-header.tsx';
import { FirstSteps } from './first-steps.tsx';
import { ItemDetail } from './item-detail.tsx';
import type { InboxItem } from './item.ts';
import { Running } from './running.tsx';
import { useInbox } from './use-inbox.ts';

const ICONS: Readonly<Record<InboxItem['urgency'], IconName>> = {
  broken: 'alert',
  question: 'question',
  stopped: 'alert',
  review: 'pull',
};

/** What needs this person: a list, and beside it the evidence and the actions for the selected item. */
export function InboxView({ live }: { live: LiveData }) {
  const items = useInbox(live);
  const loaded = useObservable(live.loaded);
  const isCut = useObservable(live.areTasksCut);
  const { selected, isChosen, left } = useSelection(items);
  const missing = (['session', 'tasks'] as const).find((part) => !loaded.has(part));
  return (
    <>
      <PageHeader title="Inbox">
        {selected && (
          <small class="key-hints" aria-hidden="true">
            <kbd>j</kbd> <kbd>k</kbd> select <kbd>Enter</kbd> open <kbd>r</kbd> reply
          </small>
        )}
      </PageHeader>
      <div role="status">
        {left && (
          <p class="notice">
            <Icon name="check" /> <span class="cut">Left your inbox: {left.title}</span>{' '}
            <a href={left.page}>Open</a>
          </p>
        )}
      </div>
      {missing === undefined && <LoadError live={live} part="tasks" />}
      {isCut && (
        <p class="reason">
          The inbox covers only the newest unfinished tasks. <a href="#/tasks">Tasks</a> has all of them.
        </p>
      )}
      {missing !== undefined ? (
        <EmptyList live={live} part={missing} title="">
          {null}
        </EmptyList>
      ) : selected === undefined ? (
        <div class="inbox-zero stack">
          <FirstSteps live={live} isInboxEmpty />
          <Running live={live} />
        </div>
      ) : (
        <>
          <FirstSteps live={live} isInboxEmpty={false} />
          <div class={`inbox ${isChosen ? 'chosen' : ''}`}>
            <div class="inbox-list stack">
              <ul aria-label="Needs you">
                {items.map((item) => (
                  <Row key={item.key} item={item} isSelected={item === selected} isChosen={isChosen} />
                ))}
              </ul>
              <Running live={live} />
            </div>
            <ItemDetail key={selected.key} live={live} item={selected} />
          </div>
        </>
      )}
    </>
  );
}

/** The selection stays with its item when others arrive. When the item leaves, the next one follows. */
function useSelection(items: readonly InboxItem[]) {
  const chosen = useAddress().query.get('item');
  const last = useRef<{ item: InboxItem; at: number }>(undefined);
  const [left, setLeft] = useState<InboxItem>();
  const indexOf = (key: string | null | undefined) => items.findIndex((item) => item.key === key);
  const before = last.current;
  const candidates = [
    indexOf(chosen),
    indexOf(before?.item.key),
    Math.min(before?.at ?? 0, items.length - 1),
  ];
  const at = candidates.find((index) => index >= 0) ?? -1;
  const selected = items[at];
  last.current = selected && { item: selected, at };
  useEffect(() => {
    setLeft(before && indexOf(before.item.key) < 0 ? before.item : undefined);
  }, [selected?.key]);
  const move = (by: number) => {
    const to = Math.min(Math.max((last.current?.at ?? 0) + by, 0), items.length - 1);
    const item = items[to];
    if (item === undefined) return;
    last.current = { item, at: to };
    setFilters({ item: item.key });
    document.querySelectorAll<HTMLElement>('.inbox-row')[to]?.focus();
  };
  useKeys({
    j: () => move(1),
    k: () => move(-1),
    Enter: selected && (() => void (location.hash = selected.page)),
    r: () => document.querySelector<HTMLElement>('.inbox-detail textarea')?.focus(),
  });
  return { selected, isChosen: selected?.key === chosen, left };
}

function Row({ item, isSelected, isChosen }: { item: InboxItem; isSelected: boolean; isChosen: boolean }) {
  const openOnEnter = (event: KeyboardEvent) => {
    if (event.key !== 'Enter' || !isSelected || !isChosen) return;
    event.preventDefault();
    location.hash = item.page;
  };
  return (
    <li>
      <a
        class={`inbox-row ${item.urgency}`}
        href={`${addressOf('inbox')}?item=${encodeURIComponent(item.key)}`}
        aria-current={isSelected || undefined}
        onKeyDown={openOnEnter}
      >
        <Icon name={item.icon ?? ICONS[item.urgency]} />
        <b class="cut" title={item.title}>
          {item.title}
        </b>
        {item.since !== null && <Ago at={item.since} />}
        <span class="cut about">
          <span class="kind">{item.kind}</span> · {item.where}
        </span>
      </a>
    </li>
  );
}
