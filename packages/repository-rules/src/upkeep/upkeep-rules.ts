/** The key `upkeep` of `.whoosh.yaml`. */
import * as z from 'zod';
import { text, upkeep } from '@whoosh/contracts';
import { cronProblem, isTimeZone } from './schedule.ts';

const SCHEDULES_MAX = 20;
const BOTS_MAX = 20;
const QUIET_MINUTES_DEFAULT = 10;
const OPEN_PULL_REQUESTS_DEFAULT = 3;

const Schedule = z.strictObject({
  name: z
    .string()
    .refine(
      (name) => upkeep.SourceName.safeParse(name).success,
      'write up to 40 small letters, digits and `-`',
    )
    .refine((name) => name !== upkeep.RED_BRANCH, 'this name is that of another source'),
  cron: z
    .string()
    .max(200)
    .superRefine((cron, context) => {
      const message = cronProblem(cron);
      if (message !== undefined) context.addIssue({ code: 'custom', message });
    }),
  time_zone: z.string().max(100).refine(isTimeZone, 'write a name such as `Europe/Berlin`').default('UTC'),
  task: text(10_000).min(1).describe('What the agent does in each run'),
});
export type Schedule = z.infer<typeof Schedule>;

export const UpkeepRules = z
  .strictObject({
    red_branch: z
      .enum(['off', 'report', 'fix'])
      .default('off')
      .describe('When CI fails on the default branch: `report` opens an issue, and `fix` also starts a task'),
    check_heads: z
      .boolean()
      .default(false)
      .describe(
        'WHOOSH runs the checks on each new head itself, whatever CI says, for `red_branch` and `failed_updates`',
      ),
    failed_updates: z
      .array(z.string().regex(/^[\w.-]{1,100}$/, 'write the login of the bot, such as `renovate`'))
      .max(BOTS_MAX)
      .default([])
      .describe('The logins of bots. When one of their pull requests is red, an agent adapts the code'),
    first_review: z
      .enum(['off', 'proof', 'review'])
      .default('off')
      .describe(
        "For people's pull requests: `proof` runs checks and proof without a model, and `review` adds a reviewer",
      ),
    quiet_minutes: z
      .int()
      .min(0)
      .max(1_440)
      .default(QUIET_MINUTES_DEFAULT)
      .describe('For `first_review`: a later push waits until no other has followed for this long'),
    outsiders_per_day: z
      .int()
      .min(0)
      .max(100)
      .default(0)
      .describe(
        'For `first_review`: the runs that an author without write access gets in 24 hours without a request',
      ),
    schedules: z
      .array(Schedule)
      .max(SCHEDULES_MAX)
      .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'two have the same name')
      .default([]),
    open_pull_requests: z
      .int()
      .min(1)
      .max(100)
      .default(OPEN_PULL_REQUESTS_DEFAULT)
      .describe('The most pull requests of upkeep that are open or in work at a time'),
  })
  .refine((rules) => !rules.schedules.some(({ name }) => watchingSources(rules).includes(name)), {
    path: ['schedules'],
    message: 'one has the name of another source',
  });
export type UpkeepRules = z.infer<typeof UpkeepRules>;

/** The sources that are on, without the schedules. */
export function watchingSources(rules: {
  readonly red_branch: string;
  readonly first_review: string;
  readonly failed_updates: readonly string[];
}): string[] {
  return [
    ...(rules.red_branch === 'off' ? [] : [upkeep.RED_BRANCH]),
    ...(rules.failed_updates.length === 0 ? [] : [upkeep.FAILED_UPDATES]),
    ...(rules.first_review === 'off' ? [] : [upkeep.FIRST_REVIEW]),
  ];
}
