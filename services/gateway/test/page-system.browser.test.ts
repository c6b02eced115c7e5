/** Tests the System pages in a real browser with a real gateway. The test itself answers in the role of the pulse. */
import { randomUUID } from 'node:crypto';
import { type Browser, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import {
  agents,
  backbeat,
  CallError,
  deployments,
  type ReplyOf,
  type RequestOf,
  scaling,
  type transcripts,
  usage,
} from '@whoosh/contracts';
import { agentView, deploymentView } from '@whoosh/contracts/testing';
import { until } from '@whoosh/testkit';
import { openView } from '@whoosh/testkit/page-checks';
import { startBrowserWithPage } from './browser-with-page.ts';
import { proxyBelow } from '@whoosh/testkit/path-proxy';
import { playBeat } from './played-beat.ts';
import { CLUSTER, runGateway, type RunningGateway, token } from './running-gateway.ts';

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 });

const HOSTILE = '<img src=x onerror="document.title=1">';
const TEMPO_BPM = 240;
const AGENT = 'team-executor-1';

type Change = RequestOf<typeof backbeat.setTempo>;
type Answer = ReplyOf<typeof backbeat.setTempo>;

describe('in a browser', () => {
  let run: RunningGateway;
  let browser: Browser;
  let pageDirectory: string;
  let answer: (change: Change) => Answer;
  const asked: Change[] = [];
  const decisions: string[] = [];
  const running = new AsyncDisposableStack();

  beforeAll(async () => {
    const built = running.use(await startBrowserWithPage());
    ({ browser, pageDirectory } = built);
    run = running.use(await runGateway({}, built.pageDirectory));
    playPulse(run, asked, (change) => answer(change));
    serveAgents(run, decisions);
    await run.other.flush();
    running.use(playBeat(run.other, { cluster: CLUSTER, bpm: TEMPO_BPM }));
  });
  afterAll(() => running.disposeAsync());

  async function open(role: 'admin' | 'user') {
    const context = await browser.newContext({
      viewport: { width: 1_200, height: 900 },
      reducedMotion: 'reduce',
    });
    context.setDefaultTimeout(60_000);
    const page = await context.newPage();
    const foreign: string[] = [];
    const complaints: string[] = [];
    page.on('request', (request) => {
      if (new URL(request.url()).origin !== run.url) foreign.push(request.url());
    });
    page.on('pageerror', ({ message }) => complaints.push(message));
    page.on('console', (message) => {
      // The browser itself logs the 503 of calls that no service answers in this test.
      if (message.type() === 'error' && !message.text().includes('Failed to load resource'))
        complaints.push(message.text());
    });
    await page.goto(`${run.url}/#token=${await token(role)}`);
    await openView(page, 'system/backbeat');
    await page.locator('.pulse-nodes tbody tr').first().waitFor();
    return { page, foreign, complaints, [Symbol.asyncDispose]: () => context.close() };
  }
  const change = async (page: Page, bpm: string) => {
    await page.getByLabel('New tempo, BPM').fill(bpm);
    await page.getByRole('button', { name: 'Change tempo' }).click();
  };
  const outcome = (page: Page) => page.locator('.outcome').textContent();

  test('shows the cluster, the objectives and the beat, sends no request to other servers, and shows hostile text as text', async () => {
    await using opened = await open('user');
    const { page, foreign, complaints } = opened;
    const rows = await page.locator('.pulse-nodes tbody tr').allTextContents();
    expect(rows).toHaveLength(2);
    expect(rows[0]).toContain('leader');
    expect(rows[1]).toContain('no answer');
    expect(await page.locator('.pulse-nodes .reason').textContent()).toBe(HOSTILE);
    expect(await page.locator('.objectives').textContent()).toContain('not met');
    await page.locator('.beat-figures', { hasText: String(TEMPO_BPM) }).waitFor();
    const report = page.locator('.backbeat table', { hasText: 'Beats' }).locator('.issues .error');
    expect(await report.getAttribute('title')).toBe(HOSTILE);
    expect(await page.locator('.plot').count()).toBe(3);
    expect(await page.locator('.tempo-form').count()).toBe(0);
    expect(await page.locator('img').count()).toBe(0);
    expect([foreign, complaints]).toEqual([[], []]);
  });

  test('works below the path of a proxy, without a request outside of this path', async () => {
    await using proxy = await proxyBelow('/whoosh/', run.url);
    const context = await browser.newContext();
    context.setDefaultTimeout(60_000);
    const page = await context.newPage();
    const outside: string[] = [];
    page.on('request', (request) => {
      if (!request.url().startsWith(proxy.url)) outside.push(request.url());
    });
    await page.goto(`${proxy.url}#token=${await token('user')}`);
    await page.locator('.link.live').waitFor();
    await openView(page, 'system/backbeat');
    await page.locator('.beat-figures', { hasText: String(TEMPO_BPM) }).waitFor();
    await page.goto(`${proxy.url}docs`);
    await page.locator('.opblock').first().waitFor();
    expect(outside).toEqual([]);
    await context.close();
  });

  test('shows the error of a list that cannot be loaded, and not an empty inbox', async () => {
    // No service answers for tasks in this test.
    await using opened = await open('user');
    const { page } = opened;
    await openView(page, 'inbox');
    await page.getByRole('heading', { name: 'Cannot load tasks' }).waitFor();
    await page.getByRole('link', { name: 'System has problems' }).click();
    await page.getByText('List of tasks').waitFor();
  });

  test('shows the rate limit as such, and never as an empty system', async () => {
    await using limited = await runGateway({ requestsPerMinute: 1 }, pageDirectory);
    await using page = await browser.newPage();
    await page.goto(`${limited.url}/#token=${await token('admin')}`);
    await page.locator('.trouble', { hasText: 'Too many requests' }).waitFor();
    for (const view of ['inbox', 'projects', 'system/agents', 'new']) {
      await openView(page, view);
      await page.getByRole('heading', { name: /^Cannot load/ }).waitFor();
    }
  });

  test('an admin changes the tempo, and sees the allowed range or the error', async () => {
    await using opened = await open('admin');
    const { page, complaints } = opened;
    const taken = (bpm: number): Answer => ({
      tempo_bpm: bpm,
      target_bpm: bpm,
      at_beat: 1_234,
      at: '2026-03-01T09:30:02.000Z',
      ramp: false,
    });
    answer = ({ tempo_bpm: bpm, ramp }) => {
      if (bpm <= 264 || ramp) return { ...taken(bpm), ramp };
      throw new CallError('conflict', `the tempo may go to 216 … 264 BPM ${HOSTILE}`, {
        details: { tempo_bpm: TEMPO_BPM, min_bpm: 216, max_bpm: 264 },
      });
    };
    await page.getByLabel('Reason').fill('a test');
    await change(page, '250');
    await page.getByText('changes to 250 BPM').waitFor();
    expect(await outcome(page)).toContain('beat 1,234');
    expect(asked.at(-1)).toEqual({ tempo_bpm: 250, ramp: false, reason: 'a test' });

    await change(page, '400');
    const offers = page.locator('.offers button');
    await offers.first().waitFor();
    expect(await offers.allTextContents()).toEqual(['216 BPM', '264 BPM', 'Ramp to 400 BPM']);
    expect(await outcome(page)).toContain(HOSTILE);
    await offers.nth(1).click();
    await page.getByText('changes to 264 BPM').waitFor();
    await change(page, '400');
    await offers.nth(2).click();
    await until(() => asked.at(-1)?.ramp === true, { describe: 'the ramp' });

    answer = () => {
      throw new CallError('unavailable', 'the cluster has no leader');
    };
    await change(page, '250');
    await page.getByText('the cluster has no leader').waitFor();

    // On a phone, the page is not wider than the screen, and every field has a label.
    await page.setViewportSize({ width: 400, height: 800 });
    // A string, because the globals of the page have no types in this file.
    const width = async () => page.evaluate('document.documentElement.scrollWidth');
    await until(async () => (await width()) === 400, { describe: 'the page is as wide as the screen' });
    for (const name of ['New tempo, BPM', 'Reason']) expect(await page.getByLabel(name).count()).toBe(1);
    expect(await page.getByRole('checkbox').count()).toBe(1);
    expect(complaints).toEqual([]);
  });

  test('shows the waves of a scaling operation, and an admin accepts one that is held', async () => {
    await using opened = await open('admin');
    const { page, complaints } = opened;
    await openView(page, 'system/deployments');
    const card = page.locator('.deployments section', { hasText: '3 × developer' });
    expect(await card.locator('.steps li').allTextContents()).toEqual(['wave 1 (1) open', 'wave 2 (2) ']);
    expect(await card.textContent()).toContain(HOSTILE);
    await card.getByRole('button', { name: 'Accept the wave' }).click();
    expect(decisions).toEqual([]);
    await card.getByRole('button', { name: 'Continue although' }).click();
    await card.getByText('accepted by user:ada').waitFor();
    expect(decisions).toEqual(['resume']);
    expect(await card.getByRole('button', { name: 'Accept the wave' }).count()).toBe(0);
    expect(await card.getByRole('button', { name: 'Cancel scaling' }).count()).toBe(1);
    expect(complaints).toEqual([]);
  });

  test('shows live what an agent says and does, and what its task costs', async () => {
    const bearer = await token('agent', { user_id: AGENT });
    const say = async (entries: readonly Omit<transcripts.TranscriptEntry, 'at'>[]) => {
      const json = {
        id: randomUUID(),
        entries: entries.map((entry) => ({ at: '2026-03-01T09:30:00Z', ...entry })),
      };
      const path = `/api/v1/agents/${AGENT}/transcript`;
      expect((await run.fetch(path, { method: 'POST', token: bearer, json })).status).toBe(202);
    };
    await say([
      { kind: 'message', text: `I read **all** ${HOSTILE}` },
      { kind: 'tool', id: 'a', title: `cat ${HOSTILE}`, status: 'running', text: HOSTILE },
    ]);
    await using opened = await open('user');
    const { page, complaints } = opened;
    await page.setViewportSize({ width: 390, height: 800 });
    await openView(page, 'system/agents');
    await page.locator('tr', { hasText: /quiet for 11 min.*no estimate/ }).waitFor();
    await page.getByRole('link', { name: AGENT }).click();
    await page.locator('.facts', { hasText: /no estimate.*quiet for 11 min/ }).waitFor();
    await page.locator('.entry.message', { hasText: HOSTILE }).waitFor();
    await page.locator('.facts', { hasText: '$1.50 ($0.50 estimated) of $5.00' }).waitFor();
    await say([
      { kind: 'tool', id: 'a', title: 'cat', status: 'failed', text: `@@ a @@\n+${'x'.repeat(500)}` },
    ]);
    await page.locator('.entry.tool', { hasText: 'failed' }).locator('summary').click();
    await page.locator('.lines .added').waitFor();
    expect(await page.locator('.entry').count()).toBe(2);
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390);
    await page.getByRole('link', { name: 'estimated' }).click();
    const unknown = await page.locator('.estimates .reason').textContent();
    expect(unknown).toBe(`${HOSTILE} at local had no price: $0.50. Set its price.`);
    expect(complaints).toEqual([]);
  });
});

/** Answers in the role of the orchestrator: one agent that works on a task, and one of a wave that is held. */
function serveAgents({ other }: RunningGateway, decisions: string[]): void {
  let operation = heldOperation();
  const ofWave = { owner_kind: 'pool', owner_id: operation.id, task_id: null, wave: 1 } as const;
  const pooled = deploymentView({ id: randomUUID(), agent_id: 'developer-1', role: 'developer', ...ofWave });
  other.serve(scaling.listScaling, async () => Promise.resolve({ items: [operation], next_cursor: null }));
  other.serve(scaling.resumeScaling, async () => {
    decisions.push('resume');
    operation = { ...operation, status: 'running', reason: 'accepted by user:ada', revision: 4 };
    return Promise.resolve(operation);
  });
  const claim = { beat_index: 9, task_id: null, beats_left: null, due_beat: null, progress: 0.4 };
  const quiet = { quiet_seconds: 660, is_quiet: true, files_changed: 2, at: '2026-03-01T09:30:00.000Z' };
  const last_claim = { ...claim, ...quiet, state: 'executing' } as const;
  const agent = agentView({ agent_id: AGENT, source: 'deployed', status: 'online', last_claim });
  const deployment = deploymentView({ agent_id: AGENT, slot: 1, status: 'healthy' });
  other.serve(agents.listAgents, async () =>
    Promise.resolve({ items: [agent], next_cursor: null, discovered_count: 1 }),
  );
  other.serve(deployments.listDeployments, async () =>
    Promise.resolve({ items: [deployment, pooled], next_cursor: null }),
  );
  const spent = { calls: 3, cost_usd: 1.5, tokens: { input: 10, cache_read: 2, cache_write: 0, output: 5 } };
  const budget = { scope: 'task', period: null, spent_usd: 1.5, reserved_usd: 0, limit_usd: 5 } as const;
  const unknown = { endpoint: 'local', model: HOSTILE, calls: 1, cost_usd: 0.5, fix: 'Set its price.' };
  const estimates = { estimated_calls: 1, estimated_usd: 0.5, unknown_prices: [unknown] };
  other.serve(usage.usageSummary, async () =>
    Promise.resolve({ ...spent, ...estimates, items: [], budgets: [budget] }),
  );
}

function heldOperation(): scaling.ScalingOperationView {
  const time = '2026-03-01T09:30:00.000Z';
  return {
    id: randomUUID(),
    direction: 'up',
    role: 'developer',
    agents: 3,
    wave_sizes: [1, 2],
    status: 'held',
    reason: `wave 1 of 2 waits for a decision: kaching: ${HOSTILE}`,
    requested_by: 'user:ada',
    waves: [
      {
        number: 1,
        agents: 1,
        status: 'open',
        gates: [{ gate: 'kaching', result: 'inconclusive', reason: HOSTILE }],
        started_at: time,
        ended_at: null,
      },
    ],
    revision: 3,
    created_at: time,
    updated_at: time,
  };
}

function playPulse(run: RunningGateway, asked: Change[], answer: (change: Change) => Answer): void {
  const at = { cluster: CLUSTER };
  const status: backbeat.PulseStatus = {
    cluster: CLUSTER,
    node: 'n1',
    role: 'leader',
    term: 7,
    leader: 'n1',
    epoch: 1,
    beat_index: 8,
    phase: 'planning',
    downbeat: true,
    tempo_bpm: TEMPO_BPM,
    target_bpm: TEMPO_BPM,
    ramp: null,
    tempo_range: { min_bpm: 216, max_bpm: 264 },
    ramp_range: { min_bpm: 0.1, max_bpm: 1_000 },
    bar_length: 4,
    window_id: null,
    hlc: '0000:0000:0000',
    drift_ms: 0.2,
    jitter_ms: { p50: 0.1, p95: 0.2, p99: 0.3 },
    degraded: true,
    reason: HOSTILE,
    peers: [
      { id: 'n1', address: '10.0.0.1:7420', connected: true, self: true },
      { id: 'n2', address: '10.0.0.2:7420', connected: false, self: false },
    ],
    nats: [{ server: 'nats://10.0.0.1:4222', connected: true }],
    slo: { delivery: true, jitter: false },
    uptime_seconds: 5,
  };
  const { other } = run;
  other.serveAt(backbeat.getPulseStatus.subject.at(at), backbeat.getPulseStatus, async () =>
    Promise.resolve(status),
  );
  other.serveAt(backbeat.setTempo.subject.at(at), backbeat.setTempo, async (change) => {
    asked.push(change);
    return Promise.resolve(answer(change));
  });
  const report: backbeat.BarReport = {
    type: 'backbeat.barreport.v1',
    window_id: 'a'.repeat(32),
    from_beat: 0,
    to_beat: 3,
    agents_reporting: 3,
    on_time_reviews: 1,
    help_promises_fulfilled: 0,
    secret_rotations_ok: true,
    tempo_drift_ms: 0.4,
    issues: [{ severity: 'error', category: 'invalid_claims', count: 2, description: HOSTILE }],
  };
  const recorded_at = '2026-03-01T09:30:00.000Z';
  other.serveAt(backbeat.listReports.subject.at(at), backbeat.listReports, async () =>
    Promise.resolve({ items: [{ cluster_id: CLUSTER, report, recorded_at }], next_before_beat: null }),
  );
}
