/**
 * Whether an issue still has the text that it had when a person triggered the work. The author of an issue can edit it at any time, also
 * without write access, and Gitea's API tells neither who has edited a text nor when. So the monitor remembers each text that it reads.
 */
import { type work } from '@whoosh/contracts';
import { canonicalJson, sha256Hex, type Instant } from '@whoosh/stdx';

/** What agents get of an issue, besides comments. */
export interface IssueText {
  readonly sha256: string;
  readonly files: readonly work.Attachment[];
  /** Otherwise the work begins at the default branch. */
  readonly namesBranch?: boolean;
}

/** The newest text of an issue that the monitor has read. */
export interface KnownText {
  readonly sha256: string;
  /** The last change of the issue, by Gitea's clock, when this text was read first. */
  readonly updatedAt: Instant;
  /** The newest entry that the timeline had when this text was read. 0 when the timeline was not read. */
  readonly entry: number;
}

/** @param ref the branch that the issue names */
export function issueText(
  title: string,
  body: string,
  ref: string,
  files: readonly work.Attachment[],
): IssueText {
  const ids = files.map(({ id }) => id).toSorted();
  return { sha256: sha256Hex(canonicalJson([title, body, ref, ids])), files };
}

/**
 * Whether the monitor had read this text before the trigger. Each trigger changes the issue, so an earlier time of its last change means an
 * earlier reading. Gitea's times have whole seconds: within the same second, only the timeline tells.
 */
export function isFromBefore(
  text: IssueText,
  known: KnownText | undefined,
  trigger: { readonly entry: number; readonly at: Instant },
): boolean {
  if (known?.sha256 !== text.sha256) return false;
  return known.updatedAt < trigger.at || (known.entry > 0 && known.entry < trigger.entry);
}

export interface ReadText {
  readonly number: number;
  readonly sha256: string;
  /** The issue's last change, by Gitea's clock. */
  readonly updatedAt: Instant;
}
