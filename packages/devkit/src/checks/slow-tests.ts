/** The integration and end-to-end tests that `make test-slow` runs and `make test` leaves out. */

const integration = (folder: string, names: readonly string[]) =>
  names.map((name) => `${folder}/${name}.int.test.ts`);

const KILLS_AND_OUTAGES = [
  ...integration('packages/db/test', ['connection-pool', 'transaction-pooler']),
  ...integration('packages/outbox/test', ['inbox', 'inbox-crash']),
  ...integration('services/gateway/test', ['process', 'receivers-process']),
  ...integration('services/monitor/test', ['merge-queue-crash']),
  ...integration('services/orchestrator/test', ['agents', 'assignments', 'crash', 'scaling']),
  ...integration('services/pulse/test', ['brokers', 'five', 'lost-log', 'refused', 'single', 'tempo']),
  ...integration('services/reverb/test', ['process']),
];

const DETAILS_OF_GITEA = [
  ...integration('packages/forge/test', ['ci', 'gitea', 'merging', 'planning', 'settings', 'versions']),
  ...integration('services/monitor/test', [
    'task-details',
    'branch-rules',
    'brief-endings',
    'ci',
    'comments',
    'criteria',
    'gesture-delivery',
    'gitea-connection',
    'insights',
    'merge-queue',
    'one-bad-object',
    'planning',
    'project-branch',
    'proposals',
    'pull-request-checks',
    'pull-request-feedback',
    'ready-details',
    'repositories',
    'requested-issues',
    'requests',
    'screenshots',
    'server-settings',
    'step-changes',
    'step-holds',
    'stuck',
    'trials',
  ]),
];

const LONG_WORK_OF_AGENTS = [
  ...integration('services/agent-host/test', [
    'acceptance',
    'comments',
    'commits',
    'conflicts',
    'council',
    'overlaps',
    'proof',
    'proof-rounds',
    'requests',
    'rounds',
    'stop-and-resume',
  ]),
  ...integration('services/agent-sim/test', ['fleet-runner']),
  ...integration('services/gateway/test', ['transcripts']),
  ...integration('test/integration', ['own-role']),
];

const INSTALLATION_AND_BACKUP = [
  ...integration('services/agent-host/test', ['environment-tools']),
  ...integration('packages/launcher/test', [
    'embedded-postgres',
    'gitea',
    'nats-server-sources',
    'postgres-sources',
  ]),
  ...integration('test/integration', ['backup', 'backup-receivers', 'backup-sample']),
];

/** Each of them starts all services. */
const END_TO_END = [
  'backup',
  'claimed-seats',
  'command-line',
  'project-kills',
  'projects',
  'repository-secrets',
  'rest-fuzz',
  'reviewer',
  'running-agents',
  'trace',
  'without-beat',
].map((name) => `test/e2e/${name}.e2e.test.ts`);

export const SLOW_TESTS: readonly string[] = [
  ...KILLS_AND_OUTAGES,
  ...DETAILS_OF_GITEA,
  ...LONG_WORK_OF_AGENTS,
  ...INSTALLATION_AND_BACKUP,
  ...END_TO_END,
];

/** The files of a project of vitest. Without a suite, it has all of them. */
export function filesOfSuite(
  suite: string | undefined,
  ending: string,
  all: readonly string[],
): { readonly include: string[]; readonly exclude: string[] } {
  const slow = SLOW_TESTS.filter((file) => file.endsWith(ending));
  if (suite === 'slow') return { include: slow, exclude: [] };
  return { include: [...all], exclude: suite === 'quick' ? slow : [] };
}
