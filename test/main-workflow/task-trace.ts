/** Checks the trace of one task that went from its webhook to the merge. */
import { expect } from 'vitest';
import { type OtlpReceiver, type Span, until } from '@whoosh/testkit';

/** The way of a task, in the order of its steps. */
const STEPS = [
  'gateway server POST /webhooks/gitea',
  'gateway producer send WHOOSH_INBOX',
  'monitor consumer process monitor-inbox',
  'monitor producer create whoosh.task.opened.v1',
  'composer consumer process composer-tasks',
  'composer producer create whoosh.team.composed.v1',
  'orchestrator consumer process orchestrator-owners',
  'orchestrator internal deployment begin',
  'agent-host internal agent round',
  'agent-host client invoke_agent',
  'agent-host client git push',
  'gateway server POST /api/v1/tasks/{taskID}/results',
  'monitor server serve task.submit_result',
  'monitor internal publish results',
  'monitor internal change in Gitea',
  'composer producer create whoosh.team.completed.v1',
];
const SPANS_TIMEOUT_MS = 20_000;

/** The settings with which WHOOSH sends its spans to `endpoint`, and a task begins with its webhook. */
export function tracingSettings(endpoint: string): Record<string, string> {
  return {
    WHOOSH_OPENTELEMETRY_ENABLED: 'true',
    WHOOSH_OPENTELEMETRY_JAEGER_ENDPOINT: endpoint,
    // Otherwise a poll could find the issue before its webhook arrives.
    WHOOSH_MONITOR_POLL_INTERVAL: '30s',
  };
}

/** Expects one trace with all steps and one root. Each other span has its parent, unless `canMissParent` allows the gap. */
export async function expectTaskTrace(
  receiver: OtlpReceiver,
  canMissParent: (span: Span) => boolean = () => false,
): Promise<void> {
  const trace = () => {
    const opened = receiver.spans.find(({ name }) => name === 'create whoosh.task.opened.v1');
    return receiver.spans.filter(({ traceId }) => traceId === opened?.traceId);
  };
  const missing = () => {
    const present = new Set(trace().map(stepOf));
    return STEPS.filter((step) => !present.has(step));
  };
  await until(() => missing().length === 0, {
    timeoutMs: SPANS_TIMEOUT_MS,
    describe: () => `the trace is complete; it has no ${missing().join(', ')}`,
  });

  const roots = trace().filter(({ parentId }) => parentId === undefined);
  expect(roots.map(stepOf)).toEqual([STEPS[0]]);
  const unexplained = () => {
    const ids = new Set(trace().map(({ spanId }) => spanId));
    return trace().filter(
      (span) => span.parentId !== undefined && !ids.has(span.parentId) && !canMissParent(span),
    );
  };
  // A process sends its spans once a second, so a parent can arrive after its children.
  await until(() => unexplained().length === 0, {
    timeoutMs: SPANS_TIMEOUT_MS,
    describe: () => `each span has its parent, except ${unexplained().map(stepOf).join(', ')}`,
  });
  // The merge came with a webhook of its own, which has its own trace.
  const linkedWebhooks = () => {
    const linked = new Set(trace().flatMap(({ links }) => links));
    return receiver.spans
      .filter(({ traceId, name }) => linked.has(traceId) && name === 'POST /webhooks/gitea')
      .map(({ attributes }) => attributes['gitea.event']);
  };
  await until(() => linkedWebhooks().includes('pull_request'), {
    timeoutMs: SPANS_TIMEOUT_MS,
    describe: () => `a link to the webhook of the merge; the links lead to [${linkedWebhooks().join(', ')}]`,
  });
}

function stepOf({ service, kind, name }: Span): string {
  return `${service.replace('whoosh-', '')} ${kind} ${name}`;
}
