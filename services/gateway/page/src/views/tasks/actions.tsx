/** What a person with write access does to a task. Each part is absent for others. */
import { useRef, useState } from 'preact/hooks';
import { messageOf, newIdempotencyKey } from '../../live/api.ts';
import type { LiveData } from '../../live/live-data.ts';
import { useObservable } from '../../live/observable.ts';
import { mayWrite } from '../../live/rights.ts';
import { type Task } from '../../live/views.ts';
import { ErrorAlert } from '../../parts/bits.tsx';
import { ConfirmButton } from '../../parts/confirm-button.tsx';

interface ActionProps {
  readonly live: LiveData;
  readonly task: Task;
}

/** A repeated request has the same key until one succeeds, so a lost response has no second effect. */
function useAction<Reply>({ live, task }: ActionProps, name: string, at = `tasks/${task.id}`) {
  const [state, setState] = useState({ isBusy: false, error: '' });
  const last = useRef<{ readonly body: string; readonly key: string }>(undefined);
  const run = async (body: object): Promise<Reply | undefined> => {
    if (state.isBusy) return undefined;
    const text = JSON.stringify(body);
    if (last.current?.body !== text) last.current = { body: text, key: newIdempotencyKey() };
    setState({ isBusy: true, error: '' });
    try {
      const reply = await live.api.post<Reply>(`/api/v1/${at}/${name}`, body, last.current.key);
      last.current = undefined;
      setState({ isBusy: false, error: '' });
      return reply;
    } catch (cause) {
      setState({ isBusy: false, error: messageOf(cause) });
      return undefined;
    }
  };
  const alert = <ErrorAlert error={state.error} />;
  return {
    run,
    alert,
    isBusy: state.isBusy,
    isAllowed: mayWrite(useObservable(live.session), task.repository_id),
  };
}

export function StopTaskButton(props: ActionProps) {
  const { run, alert, isAllowed } = useAction<Task>(props, 'cancel');
  if (!isAllowed) return null;
  return (
    <>
      <ConfirmButton label="Stop" question="Stop the work?" onConfirm={() => void run({})} />
      {alert}
    </>
  );
}

/** Asks first when the new attempt closes a pull request. */
export function RetryButton(props: ActionProps) {
  const { run, alert, isBusy, isAllowed } = useAction<Task>(props, 'retry');
  const { live, task } = props;
  if (!isAllowed) return null;
  const retry = async () => {
    const next = await run({ attempt: task.attempt });
    if (next) live.tasks.put([next]);
  };
  const { pull_request: pull } = task;
  return (
    <>
      {pull?.state === 'open' || pull?.state === 'draft' ? (
        <ConfirmButton
          label="Retry"
          question={`Close #${pull.number} and retry?`}
          onConfirm={() => void retry()}
        />
      ) : (
        <button type="button" class="primary" aria-disabled={isBusy} onClick={() => void retry()}>
          Retry
        </button>
      )}
      {alert}
    </>
  );
}

const COMMANDS = { go: 'Start the work', plan: 'Plan', reproduce: 'Reproduce', brief: 'Turn into a brief' };

/** The same as the comments `@whoosh go` and so on. */
export function CommandButtons(props: ActionProps) {
  const { number, repository_id: repository, result } = props.task;
  const { run, alert, isBusy, isAllowed } = useAction(props, 'commands', `repositories/${repository}`);
  if (!isAllowed) return null;
  const names: (keyof typeof COMMANDS)[] = result?.has_plan
    ? ['go', 'brief']
    : result?.reproduction === 'reproduced'
      ? ['go', 'plan']
      : ['plan', 'reproduce'];
  return (
    <>
      {names.map((command) => (
        <button
          key={command}
          type="button"
          class={command === 'go' ? 'primary' : undefined}
          aria-disabled={isBusy}
          onClick={() => void run({ number, command })}
        >
          {COMMANDS[command]}
        </button>
      ))}
      {alert}
    </>
  );
}

/** @param refusal why no agent would get a message. A text that is typed already stays then */
export function ReplyBox({ refusal, ...props }: ActionProps & { readonly refusal?: string | null }) {
  type Sent = { readonly attempt: number; readonly feedback: number };
  const { run, alert, isBusy, isAllowed } = useAction<Sent>(props, 'replies');
  const [text, setText] = useState('');
  const [sent, setSent] = useState<Sent>();
  const { task } = props;
  if (!isAllowed) return null;
  if (refusal && text === '') return <p class="hint reply-box">No agent gets messages now. {refusal}</p>;
  const send = async (event: Event) => {
    event.preventDefault();
    const reply = text.trim() === '' ? undefined : await run({ body: text });
    if (reply === undefined) return;
    setSent(reply);
    setText((present) => (present === text ? '' : present));
  };
  const isRead = (task.result?.feedback ?? 0) >= (sent?.feedback ?? Infinity);
  const isAsking = task.state === 'needs_you' && task.result?.outcome === 'question';
  return (
    <form class="reply-box" onSubmit={(event) => void send(event)}>
      <textarea
        aria-label="Message to the agent"
        placeholder={isAsking ? 'Answer the agent' : 'Write to the agent'}
        rows={3}
        required
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
        onKeyDown={(event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && void send(event)}
      />
      {alert}
      <div class="actions">
        <p class="hint" role="status">
          {sent?.attempt !== task.attempt
            ? 'Your message also appears on the issue. Ctrl+Enter sends it.'
            : isRead
              ? 'The agent has read your message.'
              : 'Sent. The agent confirms it with its next result.'}
        </p>
        <button type="submit" class="primary" aria-disabled={isBusy}>
          Send
        </button>
      </div>
    </form>
  );
}
