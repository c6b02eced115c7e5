/** What the built-in agent does as a member of a council. The prompts of the agent host contain the state of the council as JSON. */
import { councils } from '@whoosh/contracts';
import { type Documents, planFiles } from '@whoosh/repository-rules/plans';
import * as z from 'zod';
import { draft } from './artifacts.ts';
import { type Brief, readBrief } from './brief.ts';
import { type FileOrder } from './file-order.ts';
import { declined, review } from './review.ts';
import { isSampleBrief, samplePlan } from './sample/plan.ts';

const kind = z.enum(councils.ARTIFACT_KINDS);

const Facts = z.object({
  phase: z.enum(councils.ROUND_PHASES),
  /** The artifacts to write, to criticise or to vote on. */
  kinds: z.array(kind),
  folder: z.string(),
  files: z.record(kind, z.string()),
  has_rules_file: z.boolean(),
  points: z.array(z.object({ point: z.int(), answers: z.array(z.unknown()) })),
});

export interface CouncilOrder extends z.infer<typeof Facts> {
  readonly brief: Brief;
}

/** Undefined when the prompt is not for a member of a council. */
export function readCouncilOrder(prompt: string): CouncilOrder | undefined {
  const order = /<order-([0-9a-f]+)>\n# ([^\n]*)\n\n([\s\S]*?)\n<\/order-\1>/.exec(prompt);
  if (order === null || !prompt.startsWith('You are a member of a council')) return undefined;
  // The text of an issue can quote these marks.
  const rest = prompt.slice(order.index + order[0].length);
  const facts = /<council-([0-9a-f]+)>\n([\s\S]*?)\n<\/council-\1>/.exec(rest);
  if (facts === null) return undefined;
  const [, , title = '', body = ''] = order;
  return { ...Facts.parse(JSON.parse(facts[2] ?? '')), brief: readBrief(title, body) };
}

/** The files that the member writes, and its last message. It keeps a document that exists, because people may have edited it. */
export function councilTurn(order: CouncilOrder, present: Documents): { files: FileOrder[]; answer: object } {
  const { phase, kinds, folder, brief } = order;
  const points = declined(order.points.filter(({ answers }) => answers.length === 0));
  if (phase === 'critique' || phase === 'vote') {
    const votes = kinds.map((artifact) => ({ artifact, ...review(artifact, present) }));
    return { files: [], answer: { votes, points } };
  }
  const script = isSampleBrief(brief) ? samplePlan(folder, order.has_rules_file) : undefined;
  // Its later documents fit only its own manifest.
  const follows = (present.kickoff_manifest ?? script?.kickoff_manifest) === script?.kickoff_manifest;
  const files = kinds
    .filter((one) => present[one] === undefined)
    .flatMap((one) =>
      planFiles(folder, { [one]: script && follows ? script[one] : draft(one, brief, present) }).map(
        (file, at) => (at === 0 ? { ...file, path: order.files[one] } : file),
      ),
    );
  const source = script && follows ? 'its script for the sample' : 'a template';
  const summary =
    files.length === 0 ? 'No change.' : `The built-in agent wrote its documents from ${source}.`;
  return { files, answer: { summary, points } };
}
