/** The tests that `TEST_SUITE=quick` leaves out. `make test-slow`, `make test-swarm` and `make chaos` run them. */

const integration = (folder: string, names: readonly string[]) =>
  names.map((name) => `${folder}/${name}.int.test.ts`);

/** `make chaos PART=crashes` runs these. They do not fit into the time limit of CI. */
export const CRASH_TESTS: readonly string[] = [
  ...integration('packages/db/test', ['connection-pool', 'transaction-pooler']),
  ...integration('packages/outbox/test', ['inbox', 'inbox-crash']),
  ...integration('services/gateway/test', ['process', 'receivers-process']),
  ...integration('services/monitor/test', ['merge-queue-crash']),
  ...integration('services/orchestrator/test', ['crash', 'scaling']),
  ...integration('services/pulse/test', ['brokers', 'five', 'lost-log', 'refused', 'single', 'tempo']),
  ...integration('services/reverb/test', ['process']),
  'test/e2e/project-kills.e2e.test.ts',
  'test/e2e/without-beat.e2e.test.ts',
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
    'sign-in',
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
  ...integration('services/orchestrator/test', ['agents', 'assignments']),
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
  'projects',
  'repository-secrets',
  'rest-fuzz',
  'reviewer',
  'running-agents',
  'trace',
].map((name) => `test/e2e/${name}.e2e.test.ts`);

export const SLOW_TESTS: readonly string[] = [
  ...DETAILS_OF_GITEA,
  ...LONG_WORK_OF_AGENTS,
  ...INSTALLATION_AND_BACKUP,
  ...END_TO_END,
  'test/swarm/updates.swarm.test.ts',
];

/** The files of a project of vitest. Without a suite, it has all of them. */
export function filesOfSuite(
  suite: string | undefined,
  ending: string,
  all: readonly string[],
): { readonly include: string[]; readonly exclude: string[] } {
  const slow = SLOW_TESTS.filter((file) => file.endsWith(ending));
  const crashes = CRASH_TESTS.filter((file) => file.endsWith(ending));
  if (suite === 'slow') return { include: slow, exclude: [] };
  if (suite === 'crashes') return { include: crashes, exclude: [] };
  return { include: [...all], exclude: suite === 'quick' ? [...slow, ...crashes] : [] };
}
