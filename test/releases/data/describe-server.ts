/** The fields that people and WHOOSH rely on, at any depth of a response. */
// prettier-ignore
const FIELDS = [
  'id', 'number', 'type', 'title', 'name', 'full_name', 'body', 'description', 'state', 'color', 'created_at', 'updated_at', 'closed_at',
  'labels', 'label', 'milestone', 'comments', 'is_locked', 'old_title', 'new_title', 'ref_action', 'content',
  'private', 'empty', 'fork', 'archived', 'has_issues', 'default_branch', 'open_issues_count', 'open_pr_counter', 'commit', 'sha',
  'head', 'base', 'merged', 'merged_at', 'merge_commit_sha', 'merge_base', 'filename',
  'dismissed', 'commit_id', 'submitted_at', 'comments_count', 'path', 'position', 'diff_hunk',
  'statuses', 'status', 'context', 'permission', 'user', 'assignees', 'assignee', 'merged_by',
];

const ORDERS = '/repos/acme/orders';
const PATHS = [
  ...[1, 2, 4, 5, 6].map((id) => `/repositories/${id}`),
  ...['branches/main', 'branches/notes', 'labels', 'milestones/1', 'commits/notes/status'].map(
    (part) => `${ORDERS}/${part}`,
  ),
  ...['dev', 'reader'].map((login) => `${ORDERS}/collaborators/${login}/permission`),
  ...[1, 2].map((number) => `${ORDERS}/issues/${number}`),
  ...[2, 3, 4, 5, 6].map((number) => `${ORDERS}/issues/${number}/timeline`),
  ...[3, 4, 5, 6].flatMap((number) =>
    ['', '/files', '/reviews'].map((part) => `${ORDERS}/pulls/${number}${part}`),
  ),
  `${ORDERS}/pulls/4/reviews/1/comments`,
  '/repos/dev/first-name/issues/1',
];

/** The answers of a server with the data of `fixtures/old-sample.tar.gz`, in a form that does not depend on its address or time zone. */
export async function describeServer(
  get: (path: string) => Promise<unknown>,
): Promise<Record<string, unknown>> {
  const answers: Record<string, unknown> = {};
  for (const path of PATHS) answers[path] = reduce(await get(path));
  return answers;
}

function reduce(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(reduce);
  if (typeof value === 'string' && /^\d{4}-\d\d-\d\dT/.test(value)) return Date.parse(value);
  if (typeof value !== 'object' || value === null) return value;
  // Users get new ids.
  if ('login' in value) return value.login;
  const kept = Object.entries(value).filter(([field]) => FIELDS.includes(field));
  return Object.fromEntries(kept.map(([field, inner]) => [field, reduce(inner)]));
}
