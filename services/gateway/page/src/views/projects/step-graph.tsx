import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { stepWord } from '@whoosh/contracts/words';
import { addressOf } from '../../live/address.ts';
import { Chip } from '../../parts/chip.tsx';
import { useRowKeys } from '../../parts/keys.ts';
import { PullRequestLink } from '../../parts/pull-request-link.tsx';
import { type Box, layOut } from './graph-layout.ts';
import { type Step, STEP_TONES, withTrialOrder } from './progress.ts';

/** The steps with their dependencies. A step links to its task. */
export function StepGraph({ steps: given }: { steps: readonly Step[] }) {
  const steps = useMemo(() => withTrialOrder(given), [given]);
  const [ref, room] = useWidth();
  const [pointed, setPointed] = useState<number>();
  const shape = JSON.stringify(steps.map(({ step, depends_on: before }) => [step, before]));
  const layout = useMemo(() => (room > 0 ? layOut(steps, room) : undefined), [shape, room]);
  const byNumber = new Map(steps.map((step) => [step.step, step]));
  useRowKeys('.step-graph a[href]');
  return (
    <section>
      <h2>Steps</h2>
      <div class="step-graph">
        <div ref={ref}>
          {layout && (
            <svg width={layout.width} height={layout.height} role="group" aria-label="Graph of the steps">
              {layout.edges.map(({ from, to, path }) => (
                <path
                  key={`${from}-${to}`}
                  d={path}
                  class={`edge ${from === pointed || to === pointed ? 'pointed' : ''}`}
                />
              ))}
              {[...layout.boxes].map(([number, box]) => {
                const step = byNumber.get(number);
                return step && <Node key={number} step={step} box={box} onPoint={setPointed} />;
              })}
            </svg>
          )}
        </div>
      </div>
      <details class="step-table">
        <summary>Steps as a table, with reasons and pull requests</summary>
        <StepTable steps={steps} />
      </details>
    </section>
  );
}

function useWidth() {
  const ref = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry?.contentRect.width ?? 0)));
    if (ref.current) observer.observe(ref.current);
    return () => observer.disconnect();
  }, []);
  return [ref, width] as const;
}

function Node({ step, box, onPoint }: { step: Step; box: Box; onPoint: (step: number | undefined) => void }) {
  const { step: number, title, status, depends_on: before, task_id: taskId, reason } = step;
  const after = before.length > 0 ? `, after ${before.join(', ')}` : '';
  const label = `${number}. ${title}: ${stepWord(step)}${after}${reason ? `. ${reason}` : ''}`;
  // In one column, the arcs overlap, so the text names the dependencies too.
  const isLow = box.height < 60;
  const link = taskId === null ? {} : { href: addressOf('tasks', taskId), 'aria-description': label };
  const [point, leave] = [() => onPoint(number), () => onPoint(undefined)];
  return (
    <foreignObject {...box}>
      <a
        class={`step ${STEP_TONES[status]} ${status} ${isLow ? 'low' : ''}`}
        {...link}
        title={label}
        onFocus={point}
        onBlur={leave}
        onMouseEnter={point}
        onMouseLeave={leave}
      >
        <b>
          <span>{number}</span> {title}
        </b>
        <span class="cut">
          <Chip state={stepWord(step)} tone={STEP_TONES[status]} />
          {isLow && <small>{after}</small>}
        </span>
      </a>
    </foreignObject>
  );
}

function StepTable({ steps }: { steps: readonly Step[] }) {
  return (
    <table>
      <thead>
        <tr>
          <th>Step</th>
          <th>After</th>
          <th>Criteria</th>
          <th>State</th>
        </tr>
      </thead>
      <tbody>
        {steps.map(
          ({ step, kind, title, issue, depends_on: after, criteria, status, reason, pull_request: pull }) => (
            <tr key={step}>
              <td class="main">
                {step}. {title} {issue !== null && <span class="number">#{issue}</span>}
                {pull && <PullRequestLink {...pull} />}
              </td>
              <td data-label="After">{after.join(', ') || '–'}</td>
              <td data-label="Criteria">{criteria.join(', ') || '–'}</td>
              <td data-label="State">
                <Chip state={stepWord({ kind, status })} tone={STEP_TONES[status]} />{' '}
                {reason && <small>{reason}</small>}
              </td>
            </tr>
          ),
        )}
      </tbody>
    </table>
  );
}
