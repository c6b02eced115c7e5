/** Which events of a pull request start a workflow of Gitea Actions. */
import { parseDocument } from 'yaml';
import * as z from 'zod';
import { type CiEvent } from '../../model.ts';
import { matchesBranch } from './glob.ts';

const Names = z.union([z.string().transform((name) => [name]), z.array(z.coerce.string())]).optional();
const Filter = z.object({
  branches: Names,
  'branches-ignore': Names,
  tags: Names,
  'tags-ignore': Names,
  types: Names,
});
type Filter = z.infer<typeof Filter>;
const Workflow = z.object({
  on: z.union([
    z.string().transform((event) => ({ [event]: null })),
    z.array(z.string()).transform((events) => Object.fromEntries(events.map((event) => [event, null]))),
    z.record(z.string(), z.unknown()),
  ]),
});

/** Filters of paths do not count, so an event of the result may still start nothing. Gitea ignores a file that it cannot read. */
export function workflowEvents(text: string, branches: { head: string | null; base: string }): CiEvent[] {
  const events = readEvents(text);
  const filterOf = (event: string) =>
    event in events ? (Filter.safeParse(events[event]).data ?? {}) : undefined;
  const [push, pull] = [filterOf('push'), filterOf('pull_request')];
  const isForTags = (push?.tags ?? push?.['tags-ignore']) && !(push?.branches ?? push?.['branches-ignore']);
  const isOnPush = push && !isForTags && branches.head !== null && allows(push, branches.head);
  const isOnPull =
    pull &&
    allows(pull, branches.base) &&
    (pull.types?.some((type) => /^(opened|synchronize)/.test(type)) ?? true);
  return [...(isOnPush ? (['push'] as const) : []), ...(isOnPull ? (['pull_request'] as const) : [])];
}

function readEvents(text: string): Readonly<Record<string, unknown>> {
  try {
    return Workflow.parse(parseDocument(text).toJS()).on;
  } catch {
    return {};
  }
}

/** The last pattern that matches decides, and `!` negates it. */
function allows({ branches, 'branches-ignore': ignored = [] }: Filter, branch: string): boolean {
  const matches = (patterns: readonly string[]): boolean =>
    patterns.findLast((pattern) => matchesBranch(pattern.replace(/^!/, ''), branch))?.startsWith('!') ===
    false;
  return (branches === undefined || matches(branches)) && !matches(ignored);
}
