/** Creates a repository, opens the sample issues and merges pull requests the way a developer would: over Gitea's API. */

import { setTimeout as delay } from 'node:timers/promises';
import { sampleBrief } from '@whoosh/sample-gitea/brief';
import { STEP_MS_MAX } from '@whoosh/servers/limits';
import { RestFailure } from '../run/rest.ts';

const mergeRetryMs = 250;
const briefLabel = 'chorus-entrypoint';
const workLabel = 'bzzz-task';
export const sampleRepository = 'acme/orders';

export interface IssueReference {
  readonly repository: string;
  readonly number: number;
}

export interface Issue {
  readonly number: number;
  readonly title: string;
  readonly html_url: string;
}

/** Each run adds another file, so that there is something to do. */
function sampleTask(now: Date): { title: string; body: string } {
  const [day = '', time = ''] = now.toISOString().split(/[T.]/);
  const path = `docs/meetings/${day}-${time.replaceAll(':', '')}.md`;
  const body = `We decided something about the order history. Add the file \`${path}\`:

\`\`\`md
# Meeting of ${day}, ${time} UTC

- The list shows the orders of the last two years first.
- Support staff see the same list as the customer.
\`\`\`
`;
  return { title: `Add the notes of the meeting of ${day}, ${time}`, body };
}

/** Its name has the time, so each call gets a new one. */
export async function createEmptyRepository(
  gitea: string,
  operatorToken: string,
  subject = 'order-history',
): Promise<string> {
  const name = `${subject}-${new Date().toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-')}`;
  await createNamedRepository(gitea, operatorToken, name);
  return `acme/${name}`;
}

/** Creates a repository without a commit, in which `dev` may write. Undefined when it exists. */
export async function createNamedRepository(
  gitea: string,
  operatorToken: string,
  name: string,
): Promise<string | undefined> {
  const send = (method: string, path: string, body: object) =>
    request(gitea, operatorToken, method, path, body);
  try {
    await send('POST', '/orgs/acme/repos', { name, default_branch: 'main' });
  } catch (cause) {
    if (cause instanceof RestFailure && cause.status === 409) return undefined;
    throw cause;
  }
  await send('PUT', `/repos/acme/${name}/collaborators/dev`, { permission: 'write' });
  await send('POST', `/repos/acme/${name}/labels`, { name: briefLabel, color: '#00aabb' });
  return `acme/${name}`;
}

/** Creates an issue with one label; `token` is that of the developer. */
async function openIssue(
  gitea: string,
  token: string,
  { repository, title, body, label }: { repository: string; title: string; body: string; label: string },
): Promise<Issue> {
  const labels = await request<{ id: number; name: string }[]>(
    gitea,
    token,
    'GET',
    `/repos/${repository}/labels?limit=50`,
  );
  const found = labels.find(({ name }) => name === label);
  if (found === undefined) throw new Error(`${repository} has no label ${label}`);
  return await request<Issue>(gitea, token, 'POST', `/repos/${repository}/issues`, {
    title,
    body,
    labels: [found.id],
  });
}

/** Opens a Design Brief. */
export async function openSampleBrief(
  gitea: string,
  token: string,
  repository: string = sampleRepository,
): Promise<Issue> {
  return await openIssue(gitea, token, { repository, ...sampleBrief, label: briefLabel });
}

/** Opens a task that the built-in agent can do. */
export async function openSampleTask(
  gitea: string,
  token: string,
  repository: string = sampleRepository,
): Promise<Issue> {
  return await openIssue(gitea, token, { repository, ...sampleTask(new Date()), label: workLabel });
}

export async function addComment(
  gitea: string,
  token: string,
  { repository, number }: IssueReference,
  body: string,
): Promise<void> {
  await request(gitea, token, 'POST', `/repos/${repository}/issues/${number}/comments`, { body });
}

/** Merges a pull request. Gitea answers 405 while it still checks whether the branches have a conflict. */
export async function mergePullRequest(
  gitea: string,
  token: string,
  { repository, number }: IssueReference,
  signal: AbortSignal,
): Promise<void> {
  const path = `/repos/${repository}/pulls/${number}`;
  const deadlineMs = performance.now() + STEP_MS_MAX;
  for (;;) {
    const { head } = await request<{ head: { sha: string } }>(gitea, token, 'GET', path);
    try {
      return await request(gitea, token, 'POST', `${path}/merge`, { Do: 'merge', head_commit_id: head.sha });
    } catch (cause) {
      const isChecking = cause instanceof RestFailure && cause.status === 405;
      if (!isChecking || performance.now() > deadlineMs) throw cause;
    }
    await delay(mergeRetryMs, undefined, { signal });
  }
}

export async function request<T>(
  gitea: string,
  token: string,
  method: string,
  path: string,
  body?: object,
): Promise<T> {
  const reply = await fetch(`${gitea}/api/v1${path}`, {
    method,
    headers: { authorization: `token ${token}`, 'content-type': 'application/json' },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(STEP_MS_MAX),
  });
  const text = await reply.text();
  if (!reply.ok)
    throw new RestFailure(`${method} ${path} at ${gitea}`, reply.status, undefined, text.slice(0, 200));
  return (text === '' ? undefined : JSON.parse(text)) as T;
}
