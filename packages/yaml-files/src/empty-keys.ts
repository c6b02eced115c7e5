/** A key whose entries are all commented out has the value null. It means the same as no key. */
import { type Document, isMap, isScalar } from 'yaml';
import type * as z from 'zod';
import { findNode, type Path } from './problem.ts';

const COLLECTIONS = new Set(['array', 'object', 'record']);

/**
 * Removes the empty keys that the schema has rejected. Returns whether it removed one.
 *
 * @param includesScalars false keeps a key that needs a single value, so that it stays an error
 */
export function removeEmptyKeys(
  document: Document,
  issues: readonly z.core.$ZodIssue[],
  includesScalars: boolean,
  above: Path = [],
): boolean {
  const changes = issues.map((issue) => {
    const path = [...above, ...issue.path];
    if (issue.code === 'invalid_union')
      return removeEmptyKeys(document, issue.errors.flat(), includesScalars, path);
    const isCollection = issue.code === 'invalid_type' && COLLECTIONS.has(issue.expected);
    const { node: parent } = findNode(document, path.slice(0, -1));
    if (issue.input !== null || !(isCollection || includesScalars) || !isMap(parent)) return false;
    const value = parent.get(path.at(-1), true);
    return isScalar(value) && value.value === null && parent.delete(path.at(-1));
  });
  return changes.includes(true);
}
