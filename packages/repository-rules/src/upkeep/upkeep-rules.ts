/** The key `upkeep` of `.whoosh.yaml`. */
import * as z from 'zod';
import { text, upkeep } from '@whoosh/contracts';
import { isCron, isTimeZone } from './schedule.ts';

const SCHEDULES_MAX = 20;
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
    .refine(isCron, 'write minute, hour, day, month and weekday in quotes, such as `"0 6 * * MON"`'),
  time_zone: z.string().max(100).refine(isTimeZone, 'write a name such as `Europe/Berlin`').default('UTC'),
  task: text(10_000).min(1).describe('What the agent does in each run'),
});
export type Schedule = z.infer<typeof Schedule>;

export const UpkeepRules = z.strictObject({
  red_branch: z
    .enum(['off', 'report', 'fix'])
    .default('off')
    .describe('When CI fails on the default branch: `report` opens an issue, and `fix` also starts a task'),
  check_heads: z
    .boolean()
    .default(false)
    .describe('For `red_branch` without CI: WHOOSH runs the checks on each new head itself'),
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
});
export type UpkeepRules = z.infer<typeof UpkeepRules>;
