/** Where a finding belongs. Gitea accepts a comment on any line of any file, and then shows it without code. */
import { type work } from '@whoosh/contracts';

export interface Place {
  readonly path: string;
  readonly line: number;
}

/** Undefined without a line, and for a path that cannot be a file of the repository. */
export function placeOf({ path: given, line }: Pick<work.Finding, 'path' | 'line'>): Place | undefined {
  if (given === null || line === null) return undefined;
  const path = given.replace(/^(\.\/)+/, '');
  const isInside = !/\p{Cc}/u.test(path) && path.split('/').every((part) => !['', '.', '..'].includes(part));
  return isInside ? { path, line } : undefined;
}

/** @param file its text at the reviewed commit */
export function hasPlace(file: string | undefined, { line }: Place): boolean {
  return file !== undefined && file !== '' && line <= file.replace(/\n$/, '').split('\n').length;
}
