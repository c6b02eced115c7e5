import * as agents from './agents.ts';
import * as assignments from './assignments.ts';
import * as backbeat from './backbeat.ts';
import * as briefs from './briefs.ts';
import * as claimedWork from './claimed-work.ts';
import * as taskSummary from './task-summary.ts';
import * as councils from './councils.ts';
import * as deployments from './deployments.ts';
import * as environments from './environments.ts';
import * as planChoices from './plan-choices.ts';
import * as git from './git.ts';
import * as gitea from './gitea.ts';
import * as history from './history.ts';
import * as insights from './insights.ts';
import * as mergeQueue from './merge-queue.ts';
import * as proof from './proof.ts';
import * as publishedEvents from './published-events.ts';
import * as repositories from './repositories.ts';
import * as scaling from './scaling.ts';
import * as secrets from './secrets.ts';
import * as signIn from './sign-in.ts';
import * as slurp from './slurp.ts';
import * as taskDetails from './task-details.ts';
import * as tasks from './tasks.ts';
import * as teams from './teams.ts';
import * as transcripts from './transcripts.ts';
import * as needs from './needs.ts';
import * as organisations from './organisations.ts';
import * as settings from './settings.ts';
import * as tokens from './tokens.ts';
import * as upkeep from './upkeep.ts';
import * as usage from './usage.ts';
import * as work from './work.ts';
import { type CallContract, type EventContract, type MessageContract } from './define.ts';

const AREAS = [
  gitea,
  git,
  signIn,
  repositories,
  secrets,
  tasks,
  taskDetails,
  work,
  claimedWork,
  taskSummary,
  proof,
  environments,
  planChoices,
  mergeQueue,
  upkeep,
  tokens,
  settings,
  organisations,
  needs,
  briefs,
  councils,
  slurp,
  teams,
  agents,
  deployments,
  history,
  publishedEvents,
  scaling,
  assignments,
  transcripts,
  usage,
  insights,
  backbeat,
];

type Contract = EventContract | CallContract | MessageContract;

function everyOf<Kind extends Contract['kind']>(kind: Kind): Extract<Contract, { kind: Kind }>[] {
  return AREAS.flatMap((area) => Object.values(area) as unknown[]).filter(
    (value): value is Extract<Contract, { kind: Kind }> =>
      typeof value === 'object' && value !== null && 'kind' in value && value.kind === kind,
  );
}

/** Sorts by a key, because the order of exports is not guaranteed. */
function by<Item>(key: (item: Item) => string): (a: Item, b: Item) => number {
  return (a, b) => (key(a) < key(b) ? -1 : 1);
}

/** All messages on the bus. Schemas, documents and checks are generated from these lists. */
export const EVENTS: readonly EventContract[] = everyOf('event').toSorted(by(({ type }) => type));
export const CALLS: readonly CallContract[] = everyOf('call').toSorted(by(({ subject }) => subject.pattern));
export const MESSAGES: readonly MessageContract[] = everyOf('message').toSorted(
  by(({ subject }) => subject.pattern),
);

const byType = new Map(EVENTS.map((event) => [event.type, event]));

/** The contract of a CloudEvent by its `type`. Undefined for an unknown type. */
export function eventByType(type: string): EventContract | undefined {
  return byType.get(type);
}
