/** The pull requests and the further councils of a brief, and what starts the next council. */
import { type briefs, type project, type tasks } from '@whoosh/contracts';
import { type TriedTests } from '@whoosh/repository-rules/plans';
import { type Instant } from '@whoosh/stdx';
import { type OwnText } from '../../../pull-requests/domain/own-text.ts';
import { type OpenReviewItem } from './review-item.ts';

/** The councils that revise one pull request. */
export const REVISIONS_MAX = 10;
/** The councils of one attempt that only failed steps have started. */
export const AUTOMATIC_AMENDMENTS_MAX = 3;

export interface Objection {
  readonly role: string;
  readonly documents: readonly string[];
  readonly reason: string;
  /** False for a member without a vote. */
  readonly isVote: boolean;
}

/** What a person must know before the merge. Texts are as their authors wrote them. */
export interface Concerns {
  readonly openQuestions: readonly string[];
  readonly problems: readonly string[];
}

/** The pull request with the plan, or with an amendment. */
export interface PlanPull {
  readonly view: tasks.PullRequestView;
  readonly branch: string;
  readonly baseBranch: string;
  /** By Gitea's clock. */
  readonly closedAt: Instant | null;
  readonly mergedBy?: string;
  /** The council that has opened it or revised it last. */
  readonly planNumber: number;
  readonly revisions: number;
  /** Each time, the person gets a new notice. */
  readonly timesClosed: number;
  readonly planPath: string | null;
  readonly objections: readonly Objection[];
  /** The newest run of the tests that its councils have written. */
  readonly tried?: TriedTests | undefined;
  /** Why an amendment exists: quotes in Markdown. */
  readonly reasons?: readonly string[] | undefined;
  readonly concerns: Concerns;
  /** While it is open. */
  readonly proposed?: Omit<briefs.ProposedPlan, 'pull_request'> | undefined;
  /** What a merged amendment has changed, as Markdown. */
  readonly changes?: readonly string[] | undefined;
  /** The points that its councils have answered and not declined. */
  readonly followed?: readonly number[];
  /** Names the state that its text describes. */
  readonly described: string;
  readonly text: OwnText;
}

export interface FurtherCouncil {
  readonly request: project.PlanRequest;
  readonly requestedAt: Instant;
  /** The pull request that it revises. */
  readonly pull: number | null;
  /** What the members read, and its tip when the council began. */
  readonly branch: string;
  readonly commit: string;
  /** `lastPoint` before it began. */
  readonly afterPoint: number;
}

/** An edit of the brief that nobody with write access stands for. */
export interface UntrustedEdit {
  readonly digest: string;
  /** The newest comment after the monitor had read this text. Only a later one can mean it. */
  readonly afterComment: number;
}

/** Stored as JSON, so a new field must be optional or have a value in {@link NO_PLANNING}. */
export interface Planning {
  /** The first one has the plan, and the others have amendments. */
  readonly pulls: readonly PlanPull[];
  /** Why the first council gets no pull request. */
  readonly withoutPull: 'no_agent' | 'no_documents' | null;
  readonly council: FurtherCouncil | null;
  /** The number of the newest council, and its id if it is a further one. */
  readonly planNumber: number;
  readonly councilId: string | null;
  /** Each point up to this one has had a council from its beginning, or was told why not. A later one starts the next council. */
  readonly lastPoint: number;
  /** The newest point that was told that no council can work on it now. */
  readonly toldPoint: number;
  readonly automaticAmendments: number;
  /** Counts the edits of the brief that were adopted. */
  readonly edits: number;
  /** The text of the issue when its edits were last judged. */
  readonly judgedText: string | null;
  readonly untrustedEdit: UntrustedEdit | null;
  /** The comment that has adopted the last edit. */
  readonly adoptedBy: number | null;
  /** Why no council has worked a request of people into the plan, as Markdown. The next council that completes clears it. */
  readonly unplanned: { readonly point: number; readonly reason: string } | null;
  /** When the issue and all pull requests were last read. */
  readonly readAt: Instant | null;
  /** What has failed after the merge of the plan, and how often in a row. It has a text once it lasts. */
  readonly failure: {
    readonly count: number;
    readonly text: string | null;
    readonly retryAt: Instant;
  } | null;
}

export const NO_PLANNING: Planning = {
  pulls: [],
  withoutPull: null,
  council: null,
  planNumber: 1,
  councilId: null,
  lastPoint: 0,
  toldPoint: 0,
  automaticAmendments: 0,
  edits: 0,
  judgedText: null,
  untrustedEdit: null,
  adoptedBy: null,
  unplanned: null,
  readAt: null,
  failure: null,
};

export interface StoredQuestion extends briefs.Question {
  readonly askedAt: Instant;
  /** The newest comment of the issue then. Null when Gitea did not tell it. */
  readonly afterComment: number | null;
  /** The comment with the reply. */
  readonly replyId?: number;
}

export function questionView({ text, proposal, state, answer_by, answer }: StoredQuestion): briefs.Question {
  return { text, proposal, state, answer_by, answer };
}

export function isOpen({ view }: Pick<PlanPull, 'view'>): boolean {
  return view.state === 'open' || view.state === 'draft';
}

/**
 * What to store as `unplanned` when these points get no result.
 *
 * @param isRevision the person who merges the pull request has read there that its review points are open. A changed brief still counts
 */
export function withUnplanned(
  { unplanned, lastPoint }: Planning,
  points: readonly OpenReviewItem[],
  { reason, isRevision }: { readonly reason: string; readonly isRevision: boolean },
): Planning['unplanned'] {
  const isFromPerson = ({ kind }: OpenReviewItem) =>
    isRevision ? kind === 'changed_brief' : kind !== 'failed_step';
  if (unplanned === null && !points.some(isFromPerson)) return null;
  return { point: points.at(-1)?.point ?? lastPoint, reason };
}

export type NextCouncil =
  | { readonly type: 'revision'; readonly pull: PlanPull; readonly isAutomatic: boolean }
  | { readonly type: 'amendment'; readonly isAutomatic: boolean }
  | { readonly type: 'revision_limit'; readonly pull: PlanPull }
  | { readonly type: 'automatic_limit' }
  /** The plan has neither an open pull request nor a merged one. */
  | { readonly type: 'no_plan' };

/** @param fresh the points that have had no council, oldest first. There is at least one */
export function nextCouncil(
  { pulls, automaticAmendments }: Planning,
  fresh: readonly OpenReviewItem[],
): NextCouncil {
  const isAutomatic = fresh.every(({ kind }) => kind === 'failed_step');
  if (isAutomatic && automaticAmendments >= AUTOMATIC_AMENDMENTS_MAX) return { type: 'automatic_limit' };
  const open = pulls.filter(isOpen);
  const pull = open.find(({ view }) => fresh.some(({ number }) => number === view.number)) ?? open.at(-1);
  if (pull !== undefined)
    return pull.revisions >= REVISIONS_MAX
      ? { type: 'revision_limit', pull }
      : { type: 'revision', pull, isAutomatic };
  return pulls[0]?.view.state === 'merged' ? { type: 'amendment', isAutomatic } : { type: 'no_plan' };
}
