/**
 * One run of the suite with faults, for `suite.ts`: `node suite-inside.ts <directory> isolated|shared`. It prints its actions and ends with
 * exit code 1 when a rule was broken. It stops when its parent stops.
 */
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { addRepository, fleetOnline } from '../../main-workflow/main-workflow.ts';
import { connectAs } from '../../main-workflow/running-whoosh.ts';
import { WireRecorder } from '../backbeat/wire-recorder.ts';
import { collectBeats } from './collect-beats.ts';
import { collectRecord, deadLetters } from './collect-record.ts';
import { ConstantWork } from './constant-work.ts';
import { planOf } from './fault-plan.ts';
import { missingPrograms } from './missing-programs.ts';
import { unnoticedViolations } from './planted-violations.ts';
import { settled } from './settled.ts';
import { startLoad } from './start-load.ts';
import { startSuite } from './start-suite.ts';
import { describe, SuiteFaults } from './suite-faults.ts';
import { judgeSuite, type Recovery, type SuiteRecord } from './suite-rules.ts';

const SEED = Number(process.env['SEED'] ?? 1);
const PATIENCE = Number(process.env['PATIENCE'] ?? 1);
const PRINTED_MAX = 40;

const [directory = '', surroundings] = process.argv.slice(2);
const isIsolated = surroundings === 'isolated';
process.stdin.resume();
process.stdin.once('end', () => process.exit(130));
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));

const { FAULTS: count } = process.env;
const plan = planOf(SEED, {
  only: namesIn('FAULT'),
  without: namesIn('WITHOUT'),
  count: count === undefined ? undefined : Number(count),
});
const missing = missingPrograms(plan, isIsolated);
for (const [kind, what] of missing) console.log(`  FAIL ${kind} needs ${what}`);
if (missing.size > 0) {
  console.log(`       WITHOUT=${[...missing.keys()].join(',')} leaves this out`);
  process.exit(1);
}

const violations = await run();
printViolations(violations);
process.exit(violations.length === 0 ? 0 : 1);

async function run(): Promise<readonly string[]> {
  await using suite = await startSuite(directory, isIsolated);
  const { whoosh } = suite;
  const { nats, ...file } = whoosh.run.file();
  const connections = nats.split(',').map((server) => connectAs('operator', { ...file, nats: server }));
  await using wire = await WireRecorder.open(await Promise.all(connections), whoosh.cluster);
  await addRepository(whoosh);
  await fleetOnline(whoosh);
  const load = await startLoad(whoosh);
  const work = new ConstantWork(whoosh, { seed: SEED, hasBriefs: true });
  const faults = new SuiteFaults(suite);
  const { recoveries, natsFaults } = await commitAll(faults);
  work.stopOpening();
  await load.stop();
  const unfinished = await settled(whoosh);
  await work.end();
  const { tasks, deliveries, reads, repeated } = load;
  const requests = { reads, tasks: tasks.length, deliveries: deliveries.length, repeated };
  console.log(`     ${JSON.stringify({ faults: plan.length, ...work.done, ...requests })}`);
  printRecoveries(recoveries);
  const record: SuiteRecord = {
    ...(await collectRecord(whoosh)),
    accepted: { tasks, deliveries },
    recoveries,
    patience: PATIENCE,
    problems: [
      ...load.failures,
      ...unfinished,
      ...(await deadLetters(whoosh)),
      ...(await faults.unaccounted()),
    ],
    beats: {
      ...(await collectBeats(whoosh, wire, suite.claims)),
      clockStepsMs: suite.clock?.stepsMs,
      natsFaults,
    },
  };
  const all = [...judgeSuite(record), ...unnoticedViolations(record)];
  if (all.length > 0 && process.env['KEEP'] !== undefined)
    await keepFor(Number(process.env['KEEP']), whoosh.directory, all);
  return all;
}

async function commitAll(faults: SuiteFaults) {
  const recoveries: Recovery[] = [];
  const natsFaults: { fromMs: number; toMs: number }[] = [];
  const startedMs = performance.now();
  const seconds = (ms: number) => (ms / 1_000).toFixed(1);
  for (const fault of plan) {
    await wait(fault.pauseMs);
    const atMs = performance.now() - startedMs;
    const recovery = await faults.commit(fault);
    recoveries.push(recovery);
    if (/nats|sleep/.test(fault.victim ?? fault.kind))
      natsFaults.push({ fromMs: startedMs + atMs, toMs: performance.now() });
    const { readyMs, accountedMs, missing } = recovery;
    console.log(
      `${seconds(atMs).padStart(9)} s  ${describe(fault)}: ready after ${seconds(readyMs)} s, agents after ${seconds(accountedMs)} s${missing && `, waited for ${missing}`}`,
    );
  }
  return { recoveries, natsFaults };
}

/** Prints one row for each kind of fault. */
function printRecoveries(all: readonly Recovery[]): void {
  const range = (times: readonly number[]) =>
    [Math.min(...times), Math.max(...times)].map((ms) => (ms / 1_000).toFixed(1)).join(' to ');
  console.log(
    '\n| fault | times | services ready after (s) | agents accounted for after (s) |\n|---|---|---|---|',
  );
  for (const [kind, own] of Map.groupBy(all, (_, at) => plan[at]?.kind)) {
    const ready = range(own.map(({ readyMs }) => readyMs));
    const accounted = range(own.map(({ accountedMs }) => accountedMs));
    console.log(`| ${kind} | ${own.length} | ${ready} | ${accounted} |`);
  }
  console.log();
}

function printViolations(all: readonly string[]): void {
  for (const violation of all.slice(0, PRINTED_MAX)) console.log(`     BROKEN ${violation}`);
  if (all.length > PRINTED_MAX) console.log(`     BROKEN and ${all.length - PRINTED_MAX} more`);
}

function namesIn(variable: string): readonly string[] {
  return (process.env[variable] ?? '').split(',').filter((name) => name !== '');
}

/** `KEEP=600` leaves the suite running for this many seconds after a violation, to examine it. */
async function keepFor(seconds: number, folder: string, found: readonly string[]): Promise<void> {
  printViolations(found);
  console.log(`     the suite runs for another ${seconds} s, see ${join(folder, 'dev.json')}`);
  await wait(seconds * 1_000);
}
