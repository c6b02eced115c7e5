import {
  databaseEnv,
  databaseProblems,
  duration,
  type EnvOf,
  envSchema,
  flag,
  integer,
  natsEnv,
  number,
  secret,
  tableRetention,
} from '@whoosh/lifecycle/config';
import { teams } from '@whoosh/contracts';
import { type Retention } from '@whoosh/outbox';
import * as z from 'zod';
import { NEEDED_SEATS_MAX } from './domain/compose.ts';
import { type DecisionSettings } from './domain/decide.ts';
import { MODEL_APIS } from './language-model/protocols.ts';
import { type JudgeSettings } from './language-model/task-judge.ts';
import { type DailyLimits } from './store/model-usage.ts';

/** The variables of the composer. Those of every service are in `@whoosh/lifecycle`. */
export const ComposerEnv = envSchema({
  ...natsEnv,
  ...databaseEnv,
  /** A language model does these steps instead of rules. It gets at most 16 KiB of an issue. */
  WHOOSH_COMPOSER_ENABLE_LLM_CLASSIFICATION: flag(false),
  WHOOSH_COMPOSER_ENABLE_LLM_SKILL_ANALYSIS: flag(false),
  WHOOSH_COMPOSER_ENABLE_LLM_TEAM_MATCHING: flag(false),
  /**
   * The server of the language model, for example http://localhost:11434 with the API ollama, or https://api.openai.com/v1 with
   * openai.
   */
  WHOOSH_COMPOSER_LLM_URL: z.url({ protocol: /^https?$/ }).optional(),
  WHOOSH_COMPOSER_LLM_API: z.enum(MODEL_APIS).default('ollama'),
  WHOOSH_COMPOSER_LLM_KEY: secret().optional(),
  WHOOSH_COMPOSER_LLM_MODEL: z.string().optional(),
  /** Other models for single steps. */
  WHOOSH_COMPOSER_CLASSIFICATION_MODEL: z.string().optional(),
  WHOOSH_COMPOSER_SKILL_ANALYSIS_MODEL: z.string().optional(),
  WHOOSH_COMPOSER_MATCHING_MODEL: z.string().optional(),
  /** Limits of this model: requests at once per replica, and calls and tokens per day. */
  WHOOSH_COMPOSER_LLM_CONCURRENCY: integer(2, { min: 1, max: 64 }),
  WHOOSH_COMPOSER_LLM_CALLS_PER_DAY: integer(2_000, { min: 1 }),
  WHOOSH_COMPOSER_LLM_TOKENS_PER_DAY: integer(5_000_000, { min: 1 }),
  /** Without an answer in this time, the rules do the step. Without the fallback, the team waits. */
  WHOOSH_COMPOSER_ANALYSIS_TIMEOUT_SECS: integer(60, { min: 1, max: 300 }), // `fetch` itself gives up after 300 s.
  WHOOSH_COMPOSER_ENABLE_FAILSAFE_FALLBACK: flag(true),
  /** Parts of the analysis, and what is recorded about it. */
  WHOOSH_COMPOSER_ENABLE_COMPLEXITY_ANALYSIS: flag(true),
  WHOOSH_COMPOSER_ENABLE_RISK_ASSESSMENT: flag(true),
  WHOOSH_COMPOSER_ENABLE_ALTERNATIVE_OPTIONS: flag(false),
  WHOOSH_COMPOSER_ENABLE_ANALYSIS_LOGGING: flag(true),
  WHOOSH_COMPOSER_ENABLE_PERFORMANCE_METRICS: flag(true),
  /** A profile suits a seat from this score on. */
  WHOOSH_COMPOSER_SKILL_MATCH_THRESHOLD: number(0.6, { min: 0, max: 1 }),
  /** For tasks that are neither complex nor risky. The others get balanced_standard. */
  WHOOSH_COMPOSER_DEFAULT_STRATEGY: z.enum(teams.STRATEGIES).default('minimal_viable'),
  /** From 1 to 2. With 2, `review: risky` in a repository still gives every change a reviewer. */
  WHOOSH_COMPOSER_MIN_TEAM_SIZE: integer(1, { min: 1, max: 3 }),
  /** From 1 to 3. With 1, no change gets a reviewer. Only a team with a coordinator has 3 members. */
  WHOOSH_COMPOSER_MAX_TEAM_SIZE: integer(3, { min: 1, max: 3 }),
  /** How often a waiting team is composed again, and its open seats are announced. */
  WHOOSH_COMPOSER_RETRY_INTERVAL: duration('30s'),
});
export type ComposerEnv = Readonly<EnvOf<typeof ComposerEnv>>;

export function composerProblems(env: Partial<ComposerEnv>): string[] {
  const { WHOOSH_COMPOSER_MIN_TEAM_SIZE: min = 1, WHOOSH_COMPOSER_MAX_TEAM_SIZE: max = 3 } = env;
  return [
    ...databaseProblems(env),
    ...(min > max ? ['WHOOSH_COMPOSER_MIN_TEAM_SIZE is larger than WHOOSH_COMPOSER_MAX_TEAM_SIZE'] : []),
    ...modelProblems(env),
  ];
}

/** For each step: the variable that switches its model on, and the one that names its model. */
const MODEL_VARIABLES = {
  classification: ['WHOOSH_COMPOSER_ENABLE_LLM_CLASSIFICATION', 'WHOOSH_COMPOSER_CLASSIFICATION_MODEL'],
  skills: ['WHOOSH_COMPOSER_ENABLE_LLM_SKILL_ANALYSIS', 'WHOOSH_COMPOSER_SKILL_ANALYSIS_MODEL'],
  matching: ['WHOOSH_COMPOSER_ENABLE_LLM_TEAM_MATCHING', 'WHOOSH_COMPOSER_MATCHING_MODEL'],
} as const;

/** The default with the protocol of Ollama. Servers with the protocol of OpenAI have no model in common. */
const OLLAMA_MODEL = 'llama3.1:8b';

function modelProblems(env: Partial<ComposerEnv>): string[] {
  return Object.values(MODEL_VARIABLES).flatMap(([isOn, model]) => {
    if (env[isOn] !== true) return [];
    const hasModel =
      env.WHOOSH_COMPOSER_LLM_API !== 'openai' || (env[model] ?? env.WHOOSH_COMPOSER_LLM_MODEL) !== undefined;
    return [
      ...(env.WHOOSH_COMPOSER_LLM_URL === undefined ? [`${isOn} needs WHOOSH_COMPOSER_LLM_URL`] : []),
      ...(hasModel ? [] : [`${isOn} needs WHOOSH_COMPOSER_LLM_MODEL or ${model}`]),
    ];
  });
}

export interface LanguageModelSettings extends JudgeSettings {
  readonly limits: DailyLimits;
}

export interface ComposerSettings {
  readonly retention: Retention;
  readonly decision: DecisionSettings;
  /** Undefined when no step uses a language model. */
  readonly languageModel: LanguageModelSettings | undefined;
  readonly retryMs: number;
  readonly isAnalysisLogged: boolean;
  readonly isTimeMeasured: boolean;
}

export function composerSettings(env: ComposerEnv): ComposerSettings {
  return {
    retention: tableRetention(env),
    decision: {
      defaultStrategy: env.WHOOSH_COMPOSER_DEFAULT_STRATEGY,
      isComplexityAnalysed: env.WHOOSH_COMPOSER_ENABLE_COMPLEXITY_ANALYSIS,
      isRiskAssessed: env.WHOOSH_COMPOSER_ENABLE_RISK_ASSESSMENT,
      hasAlternatives: env.WHOOSH_COMPOSER_ENABLE_ALTERNATIVE_OPTIONS,
      threshold: env.WHOOSH_COMPOSER_SKILL_MATCH_THRESHOLD,
      size: {
        min: Math.min(env.WHOOSH_COMPOSER_MIN_TEAM_SIZE, NEEDED_SEATS_MAX),
        max: env.WHOOSH_COMPOSER_MAX_TEAM_SIZE,
      },
    },
    languageModel: languageModelSettings(env),
    retryMs: env.WHOOSH_COMPOSER_RETRY_INTERVAL,
    isAnalysisLogged: env.WHOOSH_COMPOSER_ENABLE_ANALYSIS_LOGGING,
    isTimeMeasured: env.WHOOSH_COMPOSER_ENABLE_PERFORMANCE_METRICS,
  };
}

function languageModelSettings(env: ComposerEnv): LanguageModelSettings | undefined {
  const steps = Object.entries(MODEL_VARIABLES).flatMap(([step, [isOn, model]]) =>
    env[isOn] ? [[step, env[model] ?? env.WHOOSH_COMPOSER_LLM_MODEL ?? OLLAMA_MODEL]] : [],
  );
  const url = env.WHOOSH_COMPOSER_LLM_URL;
  if (steps.length === 0 || url === undefined) return undefined;
  return {
    address: { url, api: env.WHOOSH_COMPOSER_LLM_API, key: env.WHOOSH_COMPOSER_LLM_KEY },
    models: Object.fromEntries(steps) as JudgeSettings['models'],
    timeoutMs: env.WHOOSH_COMPOSER_ANALYSIS_TIMEOUT_SECS * 1_000,
    concurrency: env.WHOOSH_COMPOSER_LLM_CONCURRENCY,
    hasFallback: env.WHOOSH_COMPOSER_ENABLE_FAILSAFE_FALLBACK,
    limits: {
      calls: env.WHOOSH_COMPOSER_LLM_CALLS_PER_DAY,
      tokens: env.WHOOSH_COMPOSER_LLM_TOKENS_PER_DAY,
    },
  };
}
