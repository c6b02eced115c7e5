import * as z from 'zod';
import {
  backbeatEnv,
  databaseEnv,
  databaseProblems,
  duration,
  flag,
  integer,
  list,
  natsEnv,
  secret,
  type Secret,
  tableRetention,
} from '@whoosh/lifecycle/config';
import { work } from '@whoosh/contracts';
import { type Application, type Connection } from '@whoosh/forge';
import { type Retention } from '@whoosh/outbox';
import { BranchPrefix } from '@whoosh/repository-rules';
import { BRANCH_PREFIX_DEFAULT } from './base/domain/branch-name.ts';

const SECRET_KEY_CHARACTERS_MIN = 32;
const SIGN_IN_MS_MAX = 90 * 86_400_000;

/** What the monitor reads from its environment. Outside addresses and secrets have no default. */
export const MonitorEnv = z.object({
  ...natsEnv,
  ...databaseEnv,
  ...backbeatEnv,
  WHOOSH_GITEA_BASE_URL: z.url({ protocol: /^https?$/, error: 'must be an http(s) address' }).optional(),
  WHOOSH_GITEA_TOKEN: secret().optional(),
  WHOOSH_SECRET_KEY: secret({ lengthMin: SECRET_KEY_CHARACTERS_MIN }).optional(),
  WHOOSH_SECRET_KEY_PREVIOUS: secret({ lengthMin: SECRET_KEY_CHARACTERS_MIN }).optional(),
  WHOOSH_GITEA_REVIEWER_TOKEN: secret().optional(),
  WHOOSH_GITEA_WEBHOOK_URL: z.url({ protocol: /^https?$/, error: 'must be an http(s) address' }).optional(),
  WHOOSH_GITEA_WEBHOOK_TOKEN: secret().optional(),
  WHOOSH_GITEA_EAGER_FILTER: flag(true),
  WHOOSH_GITEA_FULL_RESCAN: flag(false),
  WHOOSH_GITEA_DEBUG_URLS: flag(false),
  WHOOSH_GITEA_MAX_RETRIES: integer(3, { min: 0, max: 10 }),
  WHOOSH_GITEA_RETRY_DELAY: duration('2s'),
  WHOOSH_GITEA_COMMENTS: flag(true),
  WHOOSH_GITEA_PROGRAMS: list(),
  WHOOSH_GITEA_ACCEPT_OWN_LABELS: flag(false),
  WHOOSH_GITEA_ACCOUNT: z.enum(['auto', 'bot', 'person']).default('auto'),
  WHOOSH_BRANCH_PREFIX: BranchPrefix.default(BRANCH_PREFIX_DEFAULT),
  WHOOSH_PULL_REQUEST_FILES_MAX: integer(work.FILES_MAX_DEFAULT, { min: 1, max: 100_000 }),
  WHOOSH_COUNCIL_CREATE_ISSUES: flag(true),
  WHOOSH_COUNCIL_QUESTION_WAIT: duration('30m'),
  WHOOSH_PUBLIC_URL: z.url({ protocol: /^https?$/, error: 'must be an http(s) address' }).optional(),
  WHOOSH_SIGN_IN: flag(true),
  WHOOSH_SIGN_IN_CLIENT_ID: z.string().regex(/^\S+$/, 'must be a text without spaces').optional(),
  WHOOSH_SIGN_IN_ADMINS: list(),
  WHOOSH_SIGN_IN_LIFETIME: duration('7d').refine(
    (ms) => ms >= 60_000 && ms <= SIGN_IN_MS_MAX,
    'must be from 1m to 90d',
  ),
  WHOOSH_SIGN_IN_DEFAULT_URL: z.url({ protocol: /^https?$/, error: 'must be an http(s) address' }).optional(),
  WHOOSH_CI_START_TIMEOUT: duration('15m'),
  WHOOSH_CI_RUN_TIMEOUT: duration('3h'),
  WHOOSH_MONITOR_POLL_INTERVAL: duration('3s'),
  WHOOSH_MONITOR_SWEEP_INTERVAL: duration('1h'),
  WHOOSH_INSTALL_TIME_MAX: duration('1h'),
  WHOOSH_INSTALL_ARCHIVE_MAX_MIB: integer(1_024, { min: 1 }),
  WHOOSH_INSTALL_CACHE_MAX_MIB: integer(4_096, { min: 1 }),
});
export type MonitorEnv = z.infer<typeof MonitorEnv>;

/** Requirements between variables. */
export function monitorProblems(env: Partial<MonitorEnv>): string[] {
  const problems = databaseProblems(env);
  if ((env.WHOOSH_GITEA_BASE_URL === undefined) !== (env.WHOOSH_GITEA_TOKEN === undefined)) {
    problems.push('Set both WHOOSH_GITEA_BASE_URL and WHOOSH_GITEA_TOKEN, or none of them');
  }
  if (env.WHOOSH_GITEA_WEBHOOK_URL !== undefined && env.WHOOSH_GITEA_WEBHOOK_TOKEN === undefined) {
    problems.push(
      'WHOOSH_GITEA_WEBHOOK_TOKEN is required with WHOOSH_GITEA_WEBHOOK_URL: a hook without a secret would be rejected by our own webhook endpoint',
    );
  }
  return problems;
}

/** The limits of installs on the default branch, and of their archives. */
export interface InstallSettings {
  readonly msMax: number;
  readonly oneMibMax: number;
  readonly allMibMax: number;
}

export interface SignInSettings {
  readonly isEnabled: boolean;
  /** The address of the page. An administrator can enter one when it is undefined. */
  readonly publicUrl?: string | undefined;
  /** The address until an administrator has entered one. */
  readonly defaultUrl?: string | undefined;
  /** Has priority over the application that an administrator has entered. */
  readonly application?: Application | undefined;
  /** These logins administer WHOOSH, as the administrators of Gitea do. */
  readonly administrators: readonly string[];
  readonly lifetimeMs: number;
  /** After this time, the rights of a person are read again. See `RightsCache`. */
  readonly rightsIntervalMs: number;
}

/** What the monitor's parts need of the environment, with the names that the code uses. */
export interface MonitorSettings {
  readonly retention?: Retention;
  readonly gitea: {
    /** From the environment. Undefined: an administrator connects Gitea on the page. */
    readonly access: Connection | undefined;
    /** These encrypt the connection of the page and the secrets of repositories. The current key is first. Without one, neither can be stored. */
    readonly secretKeys: readonly Secret[];
    /** Of a second user, who approves pull requests or requests changes. Undefined: reviews of agents are comments. */
    readonly reviewerToken?: Secret | undefined;
    readonly retriesMax: number;
    readonly retryDelayMs: number;
    readonly debugUrls: boolean;
  };
  /** Undefined: no webhooks, the monitor only polls. */
  readonly webhook: { readonly url: string; readonly secret: Secret } | undefined;
  readonly eagerFilter: boolean;
  readonly fullRescan: boolean;
  readonly commenting: boolean;
  /** Who may start agents, besides the rule that this needs write access. */
  readonly triggers: {
    readonly bots: readonly string[];
    readonly acceptOwnUser: boolean;
    readonly account: MonitorEnv['WHOOSH_GITEA_ACCOUNT'];
  };
  /** For repositories whose `.whoosh.yaml` sets none. */
  readonly branchPrefix: string;
  /** A pull request with more changed files stays a draft. A rename counts once. */
  readonly filesMax: number;
  /** Whether the steps of a merged plan become issues. */
  readonly createsIssues: boolean;
  /** How long a council waits for the reply to its question. */
  readonly questionWaitMs: number;
  /** The address of WHOOSH's page for people, for links in comments. */
  readonly publicUrl?: string | undefined;
  readonly signIn: SignInSettings;
  readonly ciLimits: { readonly startMs: number; readonly runMs: number };
  readonly pollIntervalMs: number;
  readonly sweepIntervalMs: number;
  /** How often webhook, labels and name of a repository are checked. */
  readonly checkIntervalMs: number;
  readonly installs: InstallSettings;
}

/** A renamed label is detected within 30 s. */
const CHECK_INTERVAL_MS = 15_000;
/** Rights are at most 20 s old in the monitor. The gateway and its streams add 7 s, and people are promised 30 s. */
const RIGHTS_INTERVAL_MS = 5_000;

export function monitorSettings(env: MonitorEnv): MonitorSettings {
  const { WHOOSH_GITEA_WEBHOOK_URL: url, WHOOSH_GITEA_WEBHOOK_TOKEN: secret } = env;
  const {
    WHOOSH_GITEA_BASE_URL: baseUrl,
    WHOOSH_GITEA_TOKEN: token,
    WHOOSH_SIGN_IN_CLIENT_ID: clientId,
  } = env;
  return {
    retention: tableRetention(env),
    gitea: {
      access: baseUrl === undefined || token === undefined ? undefined : { baseUrl, token },
      secretKeys: [env.WHOOSH_SECRET_KEY, env.WHOOSH_SECRET_KEY_PREVIOUS].filter((key) => key !== undefined),
      reviewerToken: env.WHOOSH_GITEA_REVIEWER_TOKEN,
      retriesMax: env.WHOOSH_GITEA_MAX_RETRIES,
      retryDelayMs: env.WHOOSH_GITEA_RETRY_DELAY,
      debugUrls: env.WHOOSH_GITEA_DEBUG_URLS,
    },
    webhook: url === undefined || secret === undefined ? undefined : { url, secret },
    eagerFilter: env.WHOOSH_GITEA_EAGER_FILTER,
    fullRescan: env.WHOOSH_GITEA_FULL_RESCAN,
    commenting: env.WHOOSH_GITEA_COMMENTS,
    triggers: {
      bots: env.WHOOSH_GITEA_PROGRAMS,
      acceptOwnUser: env.WHOOSH_GITEA_ACCEPT_OWN_LABELS,
      account: env.WHOOSH_GITEA_ACCOUNT,
    },
    branchPrefix: env.WHOOSH_BRANCH_PREFIX,
    filesMax: env.WHOOSH_PULL_REQUEST_FILES_MAX,
    createsIssues: env.WHOOSH_COUNCIL_CREATE_ISSUES,
    questionWaitMs: env.WHOOSH_COUNCIL_QUESTION_WAIT,
    publicUrl: env.WHOOSH_PUBLIC_URL,
    signIn: {
      isEnabled: env.WHOOSH_SIGN_IN,
      publicUrl: env.WHOOSH_PUBLIC_URL,
      defaultUrl: env.WHOOSH_SIGN_IN_DEFAULT_URL,
      application: clientId === undefined ? undefined : { clientId },
      administrators: env.WHOOSH_SIGN_IN_ADMINS.map((login) => login.replace(/^@/, '')),
      lifetimeMs: env.WHOOSH_SIGN_IN_LIFETIME,
      rightsIntervalMs: RIGHTS_INTERVAL_MS,
    },
    ciLimits: { startMs: env.WHOOSH_CI_START_TIMEOUT, runMs: env.WHOOSH_CI_RUN_TIMEOUT },
    pollIntervalMs: env.WHOOSH_MONITOR_POLL_INTERVAL,
    sweepIntervalMs: env.WHOOSH_MONITOR_SWEEP_INTERVAL,
    checkIntervalMs: CHECK_INTERVAL_MS,
    installs: {
      msMax: env.WHOOSH_INSTALL_TIME_MAX,
      oneMibMax: env.WHOOSH_INSTALL_ARCHIVE_MAX_MIB,
      allMibMax: env.WHOOSH_INSTALL_CACHE_MAX_MIB,
    },
  };
}
