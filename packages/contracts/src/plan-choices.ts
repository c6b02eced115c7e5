/** A repository can have two environment plans: the guess from its manifests, and the translation of its workflows. One of them runs. */
import * as z from 'zod';
import { Sha256 } from './common.ts';
import { call } from './define.ts';
import { text } from './text.ts';

export const PLAN_ITEMS_MAX = 100;
export const PLAN_ITEM_CHARACTERS_MAX = 500;
export const PLAN_SUMMARY_CHARACTERS_MAX = 1_000;

const Item = text(PLAN_ITEM_CHARACTERS_MAX);

export const PlanChoice = z.object({
  uses: z.enum(['guess', 'workflow']).describe('The keys of `.whoosh.yaml` count in both'),
  reason: z.enum([
    'no_translation',
    'same',
    'not_isolated',
    'undecided',
    'first_choice',
    'guess_passes',
    'guess_incomplete',
    'translation_fails',
    'translation_not_better',
  ]),
  finding: Item.optional().describe('What the run of the other plan has shown, in sentences'),
});
export type PlanChoice = z.infer<typeof PlanChoice>;

const Steps = z
  .array(z.object({ stage: Item, text: Item, file: Item.describe('The file that the step comes from') }))
  .max(PLAN_ITEMS_MAX);

export const PlanView = PlanChoice.omit({ finding: true }).extend({
  summary: text(PLAN_SUMMARY_CHARACTERS_MAX).describe('Which plan runs and why, in Markdown'),
  sources: Steps.describe('The steps of the plan that runs'),
  unused_sources: Steps.describe('The steps of a translation that does not run'),
  left_out: z
    .array(z.object({ text: Item, file: Item, reason: Item.describe('A code'), because: Item }))
    .max(PLAN_ITEMS_MAX)
    .describe('The parts of the workflows that are not translated'),
});
export type PlanView = z.infer<typeof PlanView>;

const Digest = Sha256.describe('Stands for the steps of both plans');

export const StoredChoice = z.strictObject({
  digest: Digest,
  choice: PlanChoice,
  only_for: text(64).nullable().describe('A commit that may be broken. The next one decides again'),
});
export type StoredChoice = z.infer<typeof StoredChoice>;

export const getPlanChoice = call('monitor', 'repository.get_plan_choice', {
  request: z.strictObject({ digest: Digest }),
  reply: z.object({ stored: z.object(StoredChoice.shape).nullable() }),
  errors: ['permission_denied'],
  description:
    'Which of two environment plans runs in the repository of the calling agent. For an unknown digest, it returns the newest choice',
});

export const storePlanChoice = call('monitor', 'repository.store_plan_choice', {
  request: StoredChoice,
  reply: z.object({}),
  errors: ['permission_denied'],
  description:
    'An agent host that runs only trusted code stores which of two environment plans runs in its repository',
});
