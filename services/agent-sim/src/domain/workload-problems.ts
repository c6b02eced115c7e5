/** Describes each problem of a workload with its key and a valid value. */
import type * as z from 'zod';
import { editDistance, truncateAfter } from '@whoosh/stdx';
import { workloadKeys, expectedValueAt } from './workload.ts';

export interface WorkloadProblem {
  /** The key of the message. Empty for the whole file. */
  readonly path: readonly string[];
  readonly message: string;
}

const SHOWN_CHARACTERS_MAX = 40;
/** An unknown name that differs by at most this many letters is taken as a typing error. */
const SLIP_LETTERS_MAX = 3;

/** @param value the content of the file */
export function workloadProblems(error: z.ZodError, value: unknown): WorkloadProblem[] {
  const problems = new Map<string, WorkloadProblem>();
  for (const problem of error.issues.flatMap((issue) => problemsOf(issue, value))) {
    // The first message about a key is enough: it names the valid values.
    const place = problem.path.join('.');
    if (!problems.has(place)) problems.set(place, problem);
  }
  return [...problems.values()];
}

function problemsOf(issue: z.core.$ZodIssue, value: unknown): WorkloadProblem[] {
  const place = keyOf(issue.path);
  const name = place.join('.');
  if (issue.code === 'unrecognized_keys') return issue.keys.map((key) => unknown(place, key));
  if (place.length === 0) {
    return [{ path: [], message: `The workload is not a list of keys. It needs the sections ${sections()}` }];
  }
  const right = expectedValueAt(place) ?? 'another value';
  const found = valueAt(value, place);
  if (found === undefined) return [{ path: place, message: `${name} is missing; valid: ${right}` }];
  if (issue.code === 'custom')
    return [{ path: place, message: `${name} is ${shown(found)}: ${issue.message}` }];
  return [{ path: place, message: `${name} is ${shown(found)}; valid: ${right}` }];
}

function unknown(parent: readonly string[], key: string): WorkloadProblem {
  const known = childrenOf(parent);
  const [nearest] = known
    .map((name) => ({ name, distance: editDistance(name, key) }))
    .filter(({ distance }) => distance <= SLIP_LETTERS_MAX)
    .toSorted((left, right) => left.distance - right.distance);
  const right = nearest === undefined ? `one of ${known.join(', ')}` : nearest.name;
  const path = [...parent, key];
  return { path, message: `${path.join('.')} is not a key of a workload; valid: ${right}` };
}

function sections(): string {
  return childrenOf([]).join(', ');
}

function childrenOf(parent: readonly string[]): string[] {
  const prefix = parent.join('.');
  return workloadKeys()
    .filter(({ path }) => path.length === parent.length + 1 && path.slice(0, -1).join('.') === prefix)
    .map(({ path }) => path.at(-1) as string);
}

/** The key of a problem. Both numbers of a range belong to one key. */
function keyOf(path: readonly PropertyKey[]): string[] {
  const names = path.map(String);
  while (names.length > 0 && typeof path[names.length - 1] === 'number') names.pop();
  return names;
}

function valueAt(value: unknown, path: readonly string[]): unknown {
  let at = value;
  for (const name of path) {
    if (typeof at !== 'object' || at === null) return undefined;
    at = (at as Readonly<Record<string, unknown>>)[name];
  }
  return at;
}

function shown(value: unknown): string {
  return truncateAfter(JSON.stringify(value), SHOWN_CHARACTERS_MAX);
}
