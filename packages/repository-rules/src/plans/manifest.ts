/** The kickoff manifest: the criteria of the brief, and what the council assumes. */
import { acceptance, type project, text } from '@whoosh/contracts';
import { editDistance } from '@whoosh/stdx';
import * as z from 'zod';
import { type Plan, type Reading } from './plan.ts';
import { duplicates, listOf, readStructured } from './structured.ts';

export type Manifest = Pick<Plan, 'criteria' | 'assumptions' | 'openQuestions' | 'summary' | 'outOfScope'>;

const NOTES_MAX = 100;
/** In JSON or YAML. Prose such as "Acceptance criteria:" does not match. */
const CRITERIA_KEY = /["']criteria["']\s*:|(^|[{,])[\uFEFF \t]*criteria[ \t]*:/m;
/** A key at the top whose entries have an id, as criteria do. */
const NEAR_CRITERIA_KEY = /^([Cc]\w{5,9}):\s+- id:/m;
const EMPTY: Manifest = { criteria: [], assumptions: [], openQuestions: [] };

const Note = z.unknown().transform((note) => (typeof note === 'string' ? note : JSON.stringify(note)));
const Criterion = z.strictObject({
  id: acceptance.CriterionId,
  text: text(acceptance.CRITERION_CHARACTERS_MAX).min(1),
  by_person: z.boolean().default(false),
});
const File = z.object({
  criteria: listOf<project.Criterion>(Criterion, acceptance.CRITERIA_MAX),
  assumptions: listOf(Note, NOTES_MAX),
  open_questions: listOf(Note, NOTES_MAX),
  // Outside agents have their own forms of these, which make no plan invalid.
  summary: z.string().catch(''),
  out_of_scope: z
    .union([
      z.array(Note),
      z
        .string()
        .min(1)
        .transform((note) => [note]),
    ])
    .catch([]),
});

/** A manifest without the key `criteria` may have any form, because outside agents write their own. */
export function readManifest(source = ''): Reading<Manifest> {
  const near = NEAR_CRITERIA_KEY.exec(source)?.[1];
  if (near !== undefined && !CRITERIA_KEY.test(source) && editDistance(near.toLowerCase(), 'criteria') <= 2)
    return { value: EMPTY, problems: [`The key ${near} is unknown. Did you mean criteria?`] };
  const { value, problems } = readStructured(source, File);
  if (value === undefined) return { value: EMPTY, problems: CRITERIA_KEY.test(source) ? problems : [] };
  const { criteria, assumptions, open_questions: openQuestions, summary, out_of_scope: outOfScope } = value;
  return {
    value: {
      criteria,
      assumptions,
      openQuestions,
      ...(summary !== '' && { summary }),
      ...(outOfScope.length > 0 && { outOfScope }),
    },
    problems: duplicates(criteria.map(({ id }) => id)).map((id) => `Two criteria have the id ${id}.`),
  };
}
