/**
 * A real Prometheus and a real OpenTelemetry Collector watch a WHOOSH that takes a task from its issue to the merge. Everything that people
 * look at later must have data.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { insights } from '@whoosh/contracts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { OtlpReceiver, until } from '@whoosh/testkit';
import {
  addRepository,
  fleetOnline,
  merge,
  openTask,
  pullRequestReady,
  taskOf,
  teamBecomes,
} from '../main-workflow/main-workflow.ts';
import { type RunningWhoosh, startWhoosh } from '../main-workflow/running-whoosh.ts';
import { expectTaskTrace, tracingSettings } from '../main-workflow/task-trace.ts';
import { runLauncher } from '../main-workflow/command-line.ts';
import { Collector } from './collector.ts';
import { addModelCall } from '../main-workflow/model-call.ts';
import { panelQueries } from './dashboards.ts';
import { metricsIn } from './metrics-in.ts';
import { Prometheus, PROMETHEUS_FOLDER } from './prometheus.ts';

const METRICS_TOKEN = 'metrics-token-of-the-test';
/** Prometheus finds its targets after 5 s, and a rate needs two samples of each. */
const SAMPLES = { timeout: 30_000, interval: 500 };
const SERVICES = [
  'agent-sim',
  'composer',
  'council',
  'gateway',
  'monitor',
  'orchestrator',
  'pulse',
  'reverb',
];
/** Dashboards and scripts of the users have these names. They never change. */
const PUBLISHED = `
  backbeat_beats_total backbeat_pulse_jitter_seconds backbeat_is_leader backbeat_current_tempo_bpm backbeat_beats_missed_total
  backbeat_elections_total backbeat_raft_term backbeat_tempo_drift_seconds backbeat_beat_delivery_seconds backbeat_reconnects_total
  backbeat_reverb_agents_reporting backbeat_reverb_on_time_reviews backbeat_reverb_windows_completed_total
  backbeat_reverb_window_processing_seconds backbeat_reverb_claims_processed_total backbeat_reverb_claims_invalid_total
  backbeat_reverb_claims_late_total backbeat_reverb_report_delay_seconds backbeat_reverb_claim_lag_seconds
  db_pool_connections db_query_seconds whoosh_waves_total whoosh_agent_deployments_total whoosh_deployment_seconds
  whoosh_backbeat_beat_index whoosh_backbeat_tempo_bpm whoosh_backbeat_tempo_drift_seconds whoosh_backbeat_active_operations
  whoosh_backbeat_reconnects_total`
  .trim()
  .split(/\s+/);

const resources = new AsyncDisposableStack();
let whoosh: RunningWhoosh;
let task: number;
/** Has the job of `whoosh prometheus`. */
let prometheus: Prometheus;
let collector: Collector;
/** Has only the spans that the collector has accepted. */
let accepted: OtlpReceiver;

beforeAll(async () => {
  accepted = resources.use(await OtlpReceiver.start());
  collector = resources.use(await Collector.start(accepted.url));
  const env = { WHOOSH_METRICS_TOKEN: METRICS_TOKEN, ...tracingSettings(collector.url) };
  whoosh = resources.use(await startWhoosh({ env }));
  prometheus = resources.use(
    await Prometheus.withConfig(await runLauncher(whoosh.directory, ['prometheus'])),
  );
  await addRepository(whoosh);
  await fleetOnline(whoosh);
  task = await openTask(whoosh);
  const { pull_request: pull } = await pullRequestReady(whoosh, task);
  await addModelCall(whoosh, task);
  await merge(whoosh, pull.number);
  await teamBecomes(whoosh, task, ['completed'], 60_000);
  const merged = 'sum(whoosh_composer_states_total{status="completed"})';
  await until(async () => Number((await prometheus.query(merged))[0]?.value[1]) === 1, {
    timeoutMs: 30_000,
    describe: 'Prometheus has read that the task is completed',
  });
}, 240_000);

afterAll(() => resources.disposeAsync(), 60_000);

test('the collector accepts one trace from the webhook to the merge, and rejects no span', async () => {
  await expectTaskTrace(accepted);
  expect(await collector.rejections()).toEqual([]);
});

test('a span with an invalid trace id counts as a rejection', async () => {
  await using other = await Collector.start(accepted.url);
  await fetch(other.url, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans: [{ traceId: 'not hexadecimal' }] }] }] }),
  });
  await expect
    .poll(() => other.rejections(), SAMPLES)
    .toEqual([expect.stringContaining('status_code="400"')]);
});

test('the tests of the alerts pass', () => {
  for (const command of [
    ['check', 'rules', 'alerts.yml'],
    ['test', 'rules', 'alerts.test.yml'],
  ])
    execFileSync('promtool', command, { cwd: PROMETHEUS_FOLDER, stdio: 'pipe' });
});

async function upServices(of: Prometheus) {
  return (await of.query('sum by (service) (up == 1)')).map(({ metric }) => metric['service']).toSorted();
}

test('the printed job reads every service and replica, and promtool finds nothing', async () => {
  await expect
    .poll(() => upServices(prometheus), SAMPLES)
    .toEqual(SERVICES.filter((name) => name !== 'agent-sim'));
  const pulses = Object.keys(whoosh.run.file().admin).filter((name) => name.startsWith('pulse'));
  expect(await prometheus.query('up{service="pulse"}')).toHaveLength(pulses.length);
  await expect.poll(() => prometheus.query('up == 0'), SAMPLES).toEqual([]);
  expect(await prometheus.lintTargets(METRICS_TOKEN)).toEqual([]);
});

test('each published metric exists', async () => {
  const missing = async () => {
    const known = await prometheus.metricNames();
    return PUBLISHED.filter((name) => !known.has(name));
  };
  await expect.poll(missing, SAMPLES).toEqual([]);
});

test('no alert fires or is pending while everything works', async () => {
  const { groups } = await prometheus.get<{ groups: { rules: { name: string; health: string }[] }[] }>(
    '/api/v1/rules',
  );
  const rules = groups.flatMap((group) => group.rules);
  expect(rules.filter(({ health }) => health !== 'ok')).toEqual([]);
  expect(rules.length).toBe(alertQueries().length);
  // Most alerts wait for minutes before they fire. Until then, they are pending.
  const alerts = async () =>
    (await prometheus.query('ALERTS')).filter(
      // Other programs can delay the beat. `make bench` checks its objectives on a quiet machine.
      ({ metric }) => metric['alertname'] !== 'BeatObjectiveMissed',
    );
  await expect.poll(alerts, SAMPLES).toEqual([]);
});

test('the metrics of all alerts exist', async () => {
  const names = alertQueries().flatMap(metricsIn);
  expect(names.length).toBeGreaterThan(10);
  const missing = async () => {
    const known = await prometheus.metricNames();
    return names.filter((name) => !known.has(name) && name !== 'up');
  };
  await expect.poll(missing, SAMPLES).toEqual([]);
});

test('each query of each dashboard has data', async () => {
  expect(panelQueries('1m').length).toBeGreaterThan(50);
  await expect.poll(queriesWithoutData, SAMPLES).toEqual([]);
});

test('the dashboard has the insights of the REST API', async () => {
  const { total } = await whoosh.rest.get<insights.Insights>('/api/v1/insights');
  const headlines = panelQueries('1m').filter(({ query }) => query.startsWith('max(whoosh_insights_'));
  const read = () =>
    Promise.all(headlines.map(async ({ query }) => Number((await prometheus.query(query))[0]?.value[1])));
  await expect.poll(read, SAMPLES).toEqual([1, 1, total.median_seconds_to_merge, total.cost_per_merged_usd]);
});

test('the printed job and the file of the data folder both find a restarted service', async () => {
  await using direct = await Prometheus.start(whoosh.directory);
  await expect.poll(() => upServices(direct), SAMPLES).toEqual(SERVICES);
  const composers = async () =>
    (await Promise.all([prometheus, direct].map((each) => each.query('up{service="composer"}'))))
      .flat()
      .map(({ metric, value }) => [metric['instance'], value[1]]);
  const before = await composers();
  expect(before).toHaveLength(2);
  whoosh.kill('composer');
  await expect
    .poll(composers, SAMPLES)
    .toEqual(before.map(([instance]) => [expect.not.stringContaining(instance!), '1']));
});

async function queriesWithoutData(): Promise<string[]> {
  // Without requests, the gateway has no rate of errors.
  await taskOf(whoosh, task);
  const known = await prometheus.metricNames();
  const queries = panelQueries('1m');
  const problems: string[] = [];
  for (const { dashboard, panel, query } of queries) {
    const unknown = metricsIn(query).filter((name) => !known.has(name) && name !== 'up');
    const series = await prometheus.query(query);
    const hasNumber = series.some(({ value }) => Number.isFinite(Number(value[1])));
    const place = `${dashboard} / ${panel}`;
    if (unknown.length > 0) problems.push(`${place}: no service exports ${unknown.join(', ')}`);
    if (!hasNumber) problems.push(`${place}: no data for ${query}`);
  }
  return problems;
}

function alertQueries(): string[] {
  const text = readFileSync(join(PROMETHEUS_FOLDER, 'alerts.yml'), 'utf8');
  const { groups } = parse(text) as { groups: { rules: { expr: string }[] }[] };
  return groups.flatMap(({ rules }) => rules.map(({ expr }) => expr));
}
