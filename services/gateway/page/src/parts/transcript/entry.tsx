import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { clock, duration } from '../../live/format.ts';
import { markedLines, type ShownEntry, splitResult } from '../../live/transcript.ts';
import { Chip, type Tone } from '../chip.tsx';
import { Prose } from '../prose.tsx';

const NAMES = {
  prompt: 'Prompt',
  message: 'Message',
  thought: 'Thought',
  tool: 'Tool',
  plan: 'Plan',
  diff: 'Change',
  check: 'Check',
  error: 'Error',
} as const;

const TONES = { running: 'busy', done: 'good', failed: 'bad' } as const satisfies Record<string, Tone>;
const SUMMARY_CHARACTERS_MAX = 140;

/** One entry of a transcript. All texts come from an agent, so they are never interpreted as HTML. */
export function Entry({ entry, isOnline }: { entry: ShownEntry; isOnline: boolean }) {
  return (
    <li class={`entry ${entry.kind}`}>
      <time dateTime={entry.at}>{clock(entry.at)}</time>
      <span class="noun">{NAMES[entry.kind]}</span>
      <Content entry={entry} isOnline={isOnline} />
    </li>
  );
}

function Content({ entry, isOnline }: { entry: ShownEntry; isOnline: boolean }) {
  const { kind, text, status, title } = entry;
  switch (kind) {
    case 'message':
      return <Message text={text} />;
    case 'error':
      return (
        <div class="refused">
          <Prose text={text} mediaType="text/markdown" />
        </div>
      );
    case 'plan':
      return <PlanList text={text} />;
    case 'prompt':
    case 'thought':
      return (
        <Folded summary={<span class="first">{firstLine(text)}</span>}>
          <Prose text={text} mediaType="text/markdown" />
        </Folded>
      );
    case 'tool':
    case 'check':
    case 'diff': {
      const summary = (
        <>
          <code>{(title ?? NAMES[kind]).replaceAll('`', '')}</code>
          {status && <State entry={entry} isOnline={isOnline} />}
        </>
      );
      if (text.trim() === '') return <div class="unfolded">{summary}</div>;
      return (
        <Folded summary={summary} isOpen={kind === 'check' && status === 'failed'}>
          <Lines text={text} />
        </Folded>
      );
    }
  }
}

/** An agent ends its work with a JSON object. People read it as text. */
function Message({ text }: { text: string }) {
  const { before, result } = splitResult(text);
  if (result === undefined) return <Prose text={text} mediaType="text/markdown" />;
  return (
    <div>
      {before !== '' && <Prose text={before} mediaType="text/markdown" />}
      <div class="result">
        <p>
          <Chip state={result.outcome} /> <b>{result.title}</b>
        </p>
        <Prose text={result.summary} mediaType="text/markdown" />
      </div>
    </div>
  );
}

/** A tool of an agent that has stopped cannot run any more. */
function State({ entry, isOnline }: { entry: ShownEntry; isOnline: boolean }) {
  const { status = 'running', at, changedAt } = entry;
  if (status === 'running' && !isOnline) return <Chip state="stopped" tone="quiet" />;
  const ms = Date.parse(changedAt) - Date.parse(at);
  return (
    <>
      <Chip state={status} tone={TONES[status]} />
      {status !== 'running' && ms >= 1_000 && <small>{duration(ms)}</small>}
    </>
  );
}

/** Creates its content only when a person opens it, because a transcript can have thousands of entries. */
function Folded({
  summary,
  isOpen = false,
  children,
}: {
  summary: ComponentChildren;
  isOpen?: boolean;
  children: ComponentChildren;
}) {
  const [chosen, setChosen] = useState<boolean>();
  const isShown = chosen ?? isOpen;
  return (
    <details open={isShown} onToggle={(event) => setChosen(event.currentTarget.open)}>
      <summary>{summary}</summary>
      {isShown && children}
    </details>
  );
}

function Lines({ text }: { text: string }) {
  return (
    <pre class="verbatim lines">
      {markedLines(text.trimEnd()).map(({ text: line, mark }, index) => (
        <span key={index} class={mark}>
          {line || ' '}
        </span>
      ))}
    </pre>
  );
}

const STEP = /^\[([ x~])\] (.*)$/;
const STEP_STATES: Readonly<Record<string, string>> = { x: 'done', '~': 'now' };

function PlanList({ text }: { text: string }) {
  return (
    <ul class="plan">
      {text.split('\n').map((line, index) => {
        const [, mark = ' ', step = line] = STEP.exec(line) ?? [];
        const state = STEP_STATES[mark];
        return (
          <li key={index} class={state}>
            {step}
            {state && <small>{state === 'now' ? 'in progress' : state}</small>}
          </li>
        );
      })}
    </ul>
  );
}

function firstLine(text: string): string {
  const line = text.trim().split('\n', 1)[0] ?? '';
  return line.length > SUMMARY_CHARACTERS_MAX ? `${line.slice(0, SUMMARY_CHARACTERS_MAX)} …` : line;
}
