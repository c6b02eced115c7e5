/** One trace leads from the signed webhook of an issue to its merged pull request, although a service is killed on the way. */
import { test } from 'vitest';
import { OtlpReceiver } from '@whoosh/testkit';
import {
  addRepository,
  fleetOnline,
  merge,
  openTask,
  pullRequestReady,
  teamBecomes,
} from '../main-workflow/main-workflow.ts';
import { startWhoosh } from '../main-workflow/running-whoosh.ts';
import { expectTaskTrace, tracingSettings } from '../main-workflow/task-trace.ts';

/**
 * A killed process loses the spans that it had not sent. The next process publishes the events of these spans, so spans of others can miss
 * their parent until a moment after its start.
 */
const LOST_AROUND_KILL_MS = 5_000;

test('a task has one trace from its webhook to the merge, also when the monitor is killed', async () => {
  await using collector = await OtlpReceiver.start();
  await using whoosh = await startWhoosh({ env: tracingSettings(collector.url) });
  await addRepository(whoosh);
  await fleetOnline(whoosh);
  const task = await openTask(whoosh);
  await teamBecomes(whoosh, task, ['deployed', 'working', 'in_review'], 90_000);
  whoosh.kill('monitor');
  const killedAtMs = Date.now();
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
