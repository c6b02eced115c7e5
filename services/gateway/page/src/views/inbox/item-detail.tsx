import type { taskDetails } from '@whoosh/contracts';
import { workRules } from '@whoosh/contracts/work-kinds';
import { useEffect, useRef, useState } from 'preact/hooks';
import { messageOf } from '../../live/api.ts';
import { withoutEscapes } from '../../live/format.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { mayWrite } from '../../live/rights.ts';
import { useResource } from '../../live/use-resource.ts';
import { type Brief, type DeadLetter, type Task } from '../../live/views.ts';
import { LinkButton } from '../../parts/bits.tsx';
import { ConfirmButton } from '../../parts/confirm-button.tsx';
import { Prose } from '../../parts/prose.tsx';
import { Criteria } from '../projects/criteria.tsx';
import { ReplyBox, RetryButton } from '../tasks/actions.tsx';
import { EvidenceSummary } from './evidence-summary.tsx';
import type { InboxItem } from './item.ts';

/** An item that the person only passes with `j` causes no request. */
const SETTLE_MS = 150;

export function ItemDetail({ live, item }: { live: LiveData; item: InboxItem }) {
  const { task, link, deadLetter } = item;
  const session = useObservable(live.session);
  const { details, brief, error } = useEvidence(live, task);
  const mayAct = task !== undefined && mayWrite(session, task.repository_id);
  const reason = item.reason ?? (details && withoutEscapes(details.now));
  const article = useRef<HTMLElement>(null);
  useEffect(() => {
    // On a phone, the details replace the list.
    if ((article.current?.getBoundingClientRect().top ?? 0) < 0) scrollTo(0, 0);
  }, []);
  return (
    <article
      ref={article}
      class={`inbox-detail stack ${item.urgency}`}
      aria-busy={task && !details && !error}
    >
      <a class="back" href="#/inbox">
        <span aria-hidden="true">‹ </span>All items
      </a>
      <header>
        <p class="line">
          <span class="kind">{item.kind}</span> · {item.where}
          {task?.requested_by && ` · asked by ${task.requested_by}`}
        </p>
        <h2>{item.title}</h2>
      </header>
      {reason && (
        <div class="said">
          <Prose text={reason} mediaType="text/markdown" />
        </div>
      )}
      {item.advice && <p class="advice">{item.advice}</p>}
      <div class="actions">
        {link && (
          <LinkButton href={link.href} isPrimary>
            {link.text}
          </LinkButton>
        )}
        {mayAct && details?.refusals.retry === null && <RetryButton live={live} task={task} />}
        {deadLetter && <DeadLetterActions live={live} letter={deadLetter} />}
        {link?.href !== item.page && <LinkButton href={item.page}>{pageName(task)}</LinkButton>}
        {task?.url && !link && <LinkButton href={task.url}>Open the issue</LinkButton>}
      </div>
      {error && (
        <p class="refused" role="alert">
          Cannot load the evidence: {error}
        </p>
      )}
      {details && !task?.brief && <EvidenceSummary details={details} />}
      {brief && <Criteria brief={brief} />}
      {mayAct && details?.refusals.reply === null && <ReplyBox live={live} task={task} />}
    </article>
  );
}

function pageName(task: Task | undefined): string {
  if (task === undefined) return 'Show in System';
  return workRules(task).leadsProject ? 'Open the project' : 'Open the task';
}

function useEvidence(live: LiveData, task: Task | undefined) {
  const [isSettled, setSettled] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(true), SETTLE_MS);
    return () => clearTimeout(timer);
  }, []);
  const wanted = isSettled ? task : undefined;
  const details = useResource<taskDetails.TaskDetails>(
    live,
    wanted && `/api/v1/tasks/${wanted.id}/details`,
    task?.revision,
  );
  const brief = useResource<Brief>(live, wanted?.brief && `/api/v1/briefs/${wanted.id}`, task?.revision);
  return { details: details.data, brief: brief.data, error: details.error ?? brief.error };
}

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
    <>
      {letter.is_replayable && (
        <button type="button" class="primary" onClick={() => void run(() => live.api.post(`${path}/replay`))}>
          Try again
        </button>
      )}
      <ConfirmButton
        label="Delete message"
        question="Delete permanently?"
        onConfirm={() => void run(() => live.api.delete(path))}
      />
      {error && (
        <small class="refused" role="alert">
          {error}
        </small>
      )}
    </>
  );
}
