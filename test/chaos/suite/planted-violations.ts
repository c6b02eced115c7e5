/** Proves the rules with the record of a real run: when one of its items is lost, doubled or changed, the rules must report it. */
import { isDeepStrictEqual } from 'node:util';
import { type HeardFrame } from '../backbeat/wire-rules.ts';
import { judgeSuite, type SuiteRecord } from './suite-rules.ts';

type Writable<Value> = Value extends readonly (infer Item)[]
  ? Writable<Item>[]
  : Value extends object
    ? { -readonly [Key in keyof Value]: Writable<Value[Key]> }
    : Value;
type Copy = Writable<SuiteRecord>;

/** What the rules must report, and what happens to a copy of the record. */
const PLANTED: readonly (readonly [violation: RegExp, plant: (copy: Copy) => unknown])[] = [
  [/accepted task .* 0 times/, ({ tasks, accepted }) => lose(tasks, isOneOf(accepted.tasks))],
  [/accepted task .* 2 times/, ({ tasks, accepted }) => double(tasks, isOneOf(accepted.tasks))],
  [/delivery .* 0 events/, ({ events }) => lose(events, ({ deliveryId }) => deliveryId !== undefined)],
  [/delivery .* 2 events/, ({ events }) => double(events, ({ deliveryId }) => deliveryId !== undefined)],
  // The newest change of an entity.
  [/^revision .* 0 events/, ({ events }) => lose(events.reverse(), ({ change }) => change !== undefined)],
  [/^revision .* 2 events/, ({ events }) => double(events, ({ change }) => change !== undefined)],
  [/the database has lost it/, ({ changes }) => lose(changes)],
  [/has no task/, ({ tasks, issues }) => lose(tasks, ({ issue }) => issue === issues[0]?.number)],
  [/has 2 tasks/, ({ tasks, issues }) => double(tasks, ({ issue }) => issue === issues[0]?.number)],
  [/its task is open/, (copy) => change(taskOf(copy), { status: 'open' })],
  [/the councils of/, ({ tasks }) => double(tasks.find(({ councils }) => councils.length > 0)?.councils)],
  [/the review .* is lost/, ({ tasks }) => lose(tasks.find(({ reviews }) => reviews.length > 0)?.reviews)],
  [/brief .* has 0 pull requests/, (copy) => lose(briefOf(copy)?.pullRequests)],
  [/brief .* has 2 pull requests/, (copy) => double(briefOf(copy)?.pullRequests)],
  [/task .* has 0 pull requests/, (copy) => lose(workOf(copy)?.pullRequests)],
  [/task .* has 2 pull requests/, (copy) => double(workOf(copy)?.pullRequests)],
  [/the work .* did not end/, (copy) => change(workOf(copy)?.pullRequests[0], { isMerged: false })],
  [/2 comments .*:team /, (copy) => doubleComment(copy, ':team ')],
  [/2 comments .*:round_/, (copy) => doubleComment(copy, ':round_')],
  [/^a failed request/, ({ problems }) => problems.push('a failed request')],
  [/services were not ready/, ({ recoveries }) => change(recoveries[0], { readyMs: Infinity })],
  [/agents were not accounted for/, ({ recoveries }) => change(recoveries[0], { accountedMs: Infinity })],
  [/claims were deleted/, ({ beats }) => change(beats, { missingClaims: 1 })],
  [/has two frames/, ({ beats }) => forgeFrame(beats.frames)],
  [/names \d+ missed/, ({ beats }) => change(beats, { frames: withoutOneBeat(beats.frames) })],
  [/window .* has no report/, ({ beats }) => beats.stored.splice(beats.stored.length / 2, 1)],
  [/window .* has two reports/, ({ beats }) => double(beats.stored)],
  [/hears the report .* twice/, ({ beats }) => double(beats.heard)],
  [/the table has nothing/, ({ beats }) => lose(beats.rows)],
  [/the recomputation has/, ({ beats }) => change(beats.recomputed[0], { agents_reporting: -1 })],
];

/** The planted violations that the rules do not report. Each run must have an item for each of them, otherwise it proves too little. */
export function unnoticedViolations(record: SuiteRecord): readonly string[] {
  const known = new Set(judgeSuite(record));
  return PLANTED.flatMap(([violation, plant]) => {
    const copy = structuredClone(record) as Copy;
    plant(copy);
    if (isDeepStrictEqual(copy, record)) return `not planted: the run had no item for "${violation.source}"`;
    const isNoticed = judgeSuite(copy).some((text) => violation.test(text) && !known.has(text));
    return isNoticed ? [] : `the rules do not report the planted violation "${violation.source}"`;
  });
}

function lose<Item>(items: Item[] = [], isIt: (item: Item) => boolean = () => true): void {
  const at = items.findIndex(isIt);
  if (at !== -1) items.splice(at, 1);
}

function double<Item>(items: Item[] = [], isIt: (item: Item) => boolean = () => true): void {
  items.push(...items.filter(isIt).slice(0, 1));
}

function change<Item extends object>(item: Item | undefined, fields: Partial<Item>): void {
  Object.assign(item ?? {}, fields);
}

const isOneOf = (ids: readonly string[]) => (task: { externalId: string }) => ids.includes(task.externalId);
const workOf = ({ issues }: Copy) => issues.find(({ kind }) => kind === 'task');
const briefOf = ({ issues }: Copy) => issues.find(({ kind }) => kind === 'brief');
const taskOf = (copy: Copy) => copy.tasks.find(({ issue }) => issue === workOf(copy)?.number);

function doubleComment({ issues }: Copy, milestone: string): void {
  const isIt = (body: string) => body.includes(milestone);
  double(issues.find(({ comments }) => comments.some(isIt))?.comments, isIt);
}

/** A second leader sends the newest beat too. */
function forgeFrame(frames: HeardFrame[]): void {
  const [newest] = frames.slice(-1);
  if (newest !== undefined)
    frames.push({ ...newest, text: newest.text.replace(/"hlc":"[^"]*"/, '"hlc":"0000:0000:dead"') });
}

/** No NATS server delivers it. */
function withoutOneBeat(frames: HeardFrame[]): HeardFrame[] {
  const lost = frames[Math.floor(frames.length / 2)]?.messageId;
  return frames.filter(({ messageId }) => messageId !== lost);
}
