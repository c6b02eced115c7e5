import { tasks, type Priority, tasks as contract } from '@whoosh/contracts';
import { canonicalJson, sha256Hex, truncateUtf8 } from '@whoosh/stdx';
import { BRIEF_LABEL, WORK_LABEL } from '../../repositories/domain/labels.ts';

export type TaskKind = tasks.TaskView['kind'];

/** The content of an issue, or of a task from another source, in the form that the rules read. */
export interface Content extends TriggerFacts {
  readonly sourceType: string;
  readonly externalId: string;
  readonly repositoryId: string | null;
  readonly repository: string | null;
  readonly number: number | null;
  readonly body: string;
  readonly bodySha256: string;
  readonly bodyTruncated: boolean;
  readonly url: string | null;
  readonly assignees: readonly string[];
  readonly author: string | null;
  readonly issueState: 'open' | 'closed';
  /** Where work on this issue begins. Null without a repository. */
  readonly baseBranch: string | null;
  readonly priority: Priority;
  readonly kind: TaskKind;
  readonly contentRevision: string;
  /** The last change by the clock of the source. Gitea has whole seconds. */
  readonly sourceUpdatedAt: number | null;
}

export type RawContent = Omit<
  Content,
  'bodySha256' | 'bodyTruncated' | 'kind' | 'contentRevision' | 'priority'
> & {
  readonly priority?: Priority | undefined;
};

/** Gitea's own limit. Longer titles come from other sources. */
const TITLE_BYTES_MAX = 255 * 4;

/** Cuts long texts, decides the kind, and computes the content revision. The same revision again changes nothing. */
export function normalise(raw: RawContent): Content {
  const { body, truncated } = truncateBody(raw.body);
  const title = truncateUtf8(raw.title, TITLE_BYTES_MAX).text;
  const labels = [...new Set(raw.labels)].toSorted();
  const assignees = [...new Set(raw.assignees)].toSorted();
  return {
    ...raw,
    title,
    body,
    labels,
    assignees,
    bodySha256: sha256Hex(raw.body),
    bodyTruncated: truncated,
    kind: kindOf({ ...raw, title }),
    priority: raw.priority ?? priorityOf(labels),
    contentRevision: sha256Hex(canonicalJson([title, raw.body, raw.issueState, labels, assignees])),
  };
}

/** Agents and people must see that a text goes on in Gitea. */
export const CUT_NOTICE = `\n\n[This text is longer than ${contract.TASK_BODY_BYTES_MAX / 1024} KiB. The rest is only in Gitea.]`;

function truncateBody(whole: string): { body: string; truncated: boolean } {
  const { text, truncated } = truncateUtf8(whole, contract.TASK_BODY_BYTES_MAX);
  if (!truncated) return { body: text, truncated };
  const bytes = contract.TASK_BODY_BYTES_MAX - CUT_NOTICE.length;
  return { body: truncateUtf8(whole, bytes).text + CUT_NOTICE, truncated };
}

const PRIORITY_WORDS: readonly [Priority, RegExp][] = [
  ['critical', /^(priority[/: -]*)?(critical|urgent|p0|blocker)\b/i],
  ['high', /^(priority[/: -]*)(high|important|p1)\b|^(high|p1)$/i],
  ['low', /^(priority[/: -]*)(low|minor|p3|backlog)\b|^(low|p3)$/i],
];

export function priorityOf(labels: readonly string[]): Priority {
  return PRIORITY_WORDS.find(([, word]) => labels.some((label) => word.test(label)))?.[0] ?? 'medium';
}

/** The part of an issue that says which work it asks for. */
export interface TriggerFacts {
  readonly title: string;
  readonly labels: readonly string[];
}

/** A brief needs its label and "Design Brief" in the title. With both labels, the brief has priority. Case does not matter. */
export function kindOf({ title, labels }: TriggerFacts): TaskKind {
  if (tasks.hasLabel(labels, BRIEF_LABEL) && tasks.isBriefTitle(title)) return 'brief';
  return tasks.hasLabel(labels, WORK_LABEL) ? 'work' : 'other';
}
