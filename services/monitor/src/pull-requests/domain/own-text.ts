/** Tells a title or text of WHOOSH from one that a person has edited. */
import { sha256Hex } from '@whoosh/stdx';

export interface OwnText {
  /** The digests that count as WHOOSH's. While a write is unconfirmed, these are the old and the new one. */
  readonly own: readonly string[];
  /** The digest of what was sent, once Gitea has confirmed it. Gitea may store it shortened. */
  readonly sent?: string;
}

export function isOwn(known: OwnText | undefined, present: string): boolean {
  return known?.own.includes(digest(present)) ?? false;
}

export function isUpToDate(known: OwnText | undefined, present: string, wanted: string): boolean {
  return digest(present) === digest(wanted) || (isOwn(known, present) && known?.sent === digest(wanted));
}

/** The state before a write, so that a crash does not turn the text into that of a person. */
export function eitherOf(...texts: readonly string[]): OwnText {
  return { own: texts.map(digest) };
}

export function confirmed(sent: string, stored: string): OwnText {
  return { own: [digest(stored)], sent: digest(sent) };
}

/**
 * An earlier release stores one digest of title and text together.
 *
 * @param digests empty when it has written nothing
 */
export function isOwnByEarlierRelease(digests: readonly string[], title: string, body: string): boolean {
  return digests.includes(sha256Hex(JSON.stringify([title, body.replaceAll('\r\n', '\n')])));
}

function digest(text: string): string {
  return sha256Hex(text.replaceAll('\r\n', '\n'));
}
