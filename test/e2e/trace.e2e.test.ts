/** One trace leads from the signed webhook of an issue to its merged pull request, although a service is killed on the way. */
import { test } from 'vitest';
import { OtlpReceiver, until } from '@whoosh/testkit';
import {
  addRepository,
  merge,
  openTask,
  pullRequestReady,
  teamBecomes,
} from '../main-workflow/main-workflow.ts';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { expectTaskTrace, tracingSettings } from '../main-workflow/task-trace.ts';
import { WITHOUT_REVIEWER } from '../main-workflow/user-repository.ts';

/**
 * A killed process loses the spans that it had not sent. The next process publishes the events of these spans, so spans of others can miss
 * their parent until a moment after its start.
 */
const LOST_AROUND_KILL_MS = 5_000;

/** Whether the monitor has sent the spans in which it opened the task. */
function areSent({ spans }: OtlpReceiver): boolean {
  const opened = spans.find(({ name }) => name === 'create whoosh.task.opened.v1');
  return spans.some(({ traceId, name }) => traceId === opened?.traceId && name === 'process monitor-inbox');
}

test('a task has one trace from its webhook to the merge, also when the monitor is killed', async () => {
  await using collector = await OtlpReceiver.start();
  const small = { ...WITHOUT_REVIEWER, DEV_AGENTS: '0', DEV_PULSES: '1', BACKBEAT_TEMPO_BPM: '60' };
  await using whoosh = await startWhoosh({ env: { ...small, ...tracingSettings(collector.url) } });
  await addRepository(whoosh);
  // The monitor must have sent its first spans before it is killed. The agent waits, so that the next monitor publishes its result.
  whoosh.signal('orchestrator', 'SIGSTOP');
  const task = await openTask(whoosh);
  await until(() => areSent(collector), {
    timeoutMs: 30_000,
    describe: 'the monitor has sent the spans of the webhook',
  });
  whoosh.kill('monitor');
  const killedAtMs = Date.now();
  whoosh.signal('orchestrator', 'SIGCONT');
  const { pull_request: pull } = await pullRequestReady(whoosh, task);
  await merge(whoosh, pull.number);
  await teamBecomes(whoosh, task, ['completed'], 60_000);

  await expectTaskTrace(collector, (span) => {
    const ofNextMonitor = collector.spans.filter(
      ({ service, startMs }) => service === 'whoosh-monitor' && startMs > killedAtMs,
    );
    const startedAgainMs = Math.min(...ofNextMonitor.map(({ startMs }) => startMs));
    return (
      span.startMs >= killedAtMs - LOST_AROUND_KILL_MS && span.startMs <= startedAgainMs + LOST_AROUND_KILL_MS
    );
  });
});
