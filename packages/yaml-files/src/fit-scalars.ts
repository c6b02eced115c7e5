/** YAML guesses the type of a value from its spelling. Here the schema decides. */
import { parseSwitch } from '@whoosh/stdx';
import { type Document, isScalar, visit } from 'yaml';
import type * as z from 'zod';
import { findNode, type Path } from './problem.ts';

/** As numbers, 3.10 would become 3.1, and 007 would become 7. Such values are texts until the schema asks for a number. */
export function keepSpelling(document: Document): void {
  visit(document, {
    Scalar: (key, node) => {
      const isLossy = typeof node.value === 'number' && String(node.value) !== node.source;
      if (isLossy || (key === 'key' && typeof node.value === 'boolean')) node.value = node.source;
    },
  });
}

/** Converts the values whose type the schema has rejected, where that has only one meaning. Returns whether it changed one. */
export function fitScalars(
  document: Document,
  issues: readonly z.core.$ZodIssue[],
  above: Path = [],
): boolean {
  const changes = issues.map((issue) => {
    const path = [...above, ...issue.path];
    if (issue.code === 'invalid_union') {
      // Where `false` is an alternative to a text, `true` is no text.
      const hasLiteral = issue.errors
        .flat()
        .some((inner) => inner.code === 'invalid_value' && inner.path.length === 0);
      const isSwitch = hasLiteral && typeof issue.input === 'boolean';
      return !isSwitch && issue.errors.some((inner) => fitScalars(document, inner, path));
    }
    const { node } = findNode(document, path);
    if (issue.code !== 'invalid_type' || !isScalar(node) || node.value === null) return false;
    const value = converted(node.source ?? '', issue.expected);
    if (value === undefined || value === node.value) return false;
    node.value = value;
    return true;
  });
  return changes.includes(true);
}

function converted(written: string, type: string): unknown {
  if (type === 'string') return written;
  if (type === 'boolean') return parseSwitch(written);
  const isNumber = (type === 'number' || type === 'int') && /^[+-]?\.?\d/.test(written);
  return isNumber && Number.isFinite(Number(written)) ? Number(written) : undefined;
}
