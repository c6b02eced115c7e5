import { soak } from '../chaos/soak/soak-row.ts';
import { eventReaders } from './api/event-readers-row.ts';
import { pageLoad } from './api/page-row.ts';
import { restRequests } from './api/rest-row.ts';
import { alone } from './backbeat/alone-row.ts';
import { barReports } from './backbeat/bar-report-row.ts';
import { brokerLoss } from './backbeat/broker-loss-row.ts';
import { claimsThroughReverb } from './backbeat/claims-row.ts';
import { raftCommit } from './backbeat/commit-row.ts';
import { delivery } from './backbeat/delivery-row.ts';
import { killedLeader } from './backbeat/election-row.ts';
import { frozenLeader } from './backbeat/frozen-leader-row.ts';
import { driverJitter } from './backbeat/jitter-row.ts';
import { memory } from './backbeat/memory-row.ts';
import { takeOver } from './backbeat/take-over-row.ts';
import { goBuild, otherBuilds } from './builds/build-rows.ts';
import { inContainers } from './builds/container-row.ts';
import { idleCost } from './footprint/idle-row.ts';
import { coldStart, install } from './footprint/start-rows.ts';
import { besideAgents } from './intake/agents-row.ts';
import { taskToTeam, webhookToCouncil } from './intake/council-row.ts';
import { initialScan } from './intake/first-scan-row.ts';
import { inboxThroughput } from './intake/inbox-row.ts';
import { type Row } from './row.ts';
import { tenTimesTheSize } from './size/size-row.ts';
import { largeRepository } from './tasks/large-repository-row.ts';
import { processorTime } from './tasks/processor-time-row.ts';
import { projectGraph } from './tasks/project-row.ts';
import { labelToPullRequest } from './tasks/pull-request-row.ts';
import { sandboxCost } from './tasks/sandbox-row.ts';
import { timeToReady } from './tasks/time-to-ready-row.ts';
import { untestedSearch } from './tasks/untested-row.ts';

/** In the order of the page. */
export const ROWS: readonly Row[] = [
  goBuild,
  ...otherBuilds,
  inContainers,
  timeToReady,

  // Tasks
  labelToPullRequest,
  processorTime,
  sandboxCost,
  untestedSearch,
  largeRepository,
  projectGraph,

  // Webhooks and intake
  webhookToCouncil,
  taskToTeam,
  besideAgents,
  initialScan,
  inboxThroughput,

  // REST API and page
  restRequests,
  eventReaders,
  pageLoad,

  // A large installation
  tenTimesTheSize,

  // Start and idle
  coldStart,
  install,
  idleCost,

  // The beat
  takeOver,
  driverJitter,
  delivery,
  brokerLoss,
  alone,

  // Raft
  killedLeader,
  frozenLeader,
  raftCommit,

  // StatusClaims and BarReports
  claimsThroughReverb,
  barReports,
  memory,

  soak,
];

/** These rows guard internals. Their figures help no user to decide anything, so the page leaves them out. */
const INTERNAL_ROWS: ReadonlySet<Row> = new Set([
  sandboxCost,
  untestedSearch,
  projectGraph,
  webhookToCouncil,
  taskToTeam,
  besideAgents,
  initialScan,
  inboxThroughput,
  eventReaders,
  pageLoad,
  install,
  brokerLoss,
  killedLeader,
  frozenLeader,
  raftCommit,
  claimsThroughReverb,
  soak,
]);

export const PAGE_ROWS: readonly Row[] = ROWS.filter((row) => !INTERNAL_ROWS.has(row));

/** The short form has no real build, so these rows would only repeat M19. */
export const NOT_IN_SHORT: readonly Row[] = [...otherBuilds, inContainers];

/** In the short form, the rows of a group run one after another in one process, and share their system. Other rows run alone, afterwards. */
export const SHORT_GROUPS: readonly (readonly Row[])[] = [
  // M9 leaves a backlog of tasks.
  [eventReaders, webhookToCouncil, taskToTeam, initialScan, besideAgents, pageLoad, restRequests],
  [
    coldStart,
    timeToReady,
    goBuild,
    labelToPullRequest,
    untestedSearch,
    largeRepository,
    tenTimesTheSize,
    idleCost,
  ],
  [projectGraph, inboxThroughput, install, sandboxCost, processorTime],
  [soak],
  // These share no system, but each process needs seconds to load the rows.
  [takeOver, driverJitter, delivery, brokerLoss, alone, raftCommit],
  [killedLeader, frozenLeader, claimsThroughReverb, barReports, memory],
];
