/** Work that the older version does before the update, and that every later state of the stack must still have. */
import assert from 'node:assert/strict';
import { until } from '@whoosh/testkit';
import { merge, openTask, pullRequestReady, REPOSITORY, taskOf } from '../main-workflow/main-workflow.ts';
import { type StackClients } from '../swarm/stack-clients.ts';

const WORK_TIMEOUT_MS = 400_000;
const MERGED_FILE = 'src/merged-before.ts';

/** The numbers of an issue and of its pull request. */
interface Work {
  readonly issue: number;
  readonly pull: number;
}

interface Reading {
  readonly repository: object;
  readonly file: object;
  readonly works: readonly object[];
}

export interface EarlierWork {
  readonly merged: Work;
  readonly open: Work;
  readonly stored: Reading;
}

/** Leaves one merged and one open pull request, and a comment of a person. */
export async function doEarlierWork(stack: StackClients): Promise<EarlierWork> {
  const start = async (file: string): Promise<Work> => {
    const issue = await openTask(stack, file);
    return { issue, pull: (await pullRequestReady(stack, issue, WORK_TIMEOUT_MS)).pull_request.number };
  };
  const [merged, open] = await Promise.all([start(MERGED_FILE), start('src/open-before.ts')]);
  await complete(stack, merged);
  await stack.gitea.send('POST', `/repos/${REPOSITORY}/issues/${merged.issue}/comments`, {
    body: 'Thanks, the total is 0 € now.',
  });
  return { merged, open, stored: await read(stack, [merged, open]) };
}

/** Comments may have been added since, and lines in the description of an open pull request. */
export async function assertWorkIsKept(stack: StackClients, { merged, open, stored }: EarlierWork) {
  assert.partialDeepStrictEqual(await read(stack, [merged, open]), stored);
}

/** A backup of the stack does not restore Gitea, so the pull request that was open stays merged. */
export async function assertMergedWorkIsKept(stack: StackClients, { merged, open, stored }: EarlierWork) {
  assert.partialDeepStrictEqual(await read(stack, [merged]), { ...stored, works: stored.works.slice(0, 1) });
  await untilCompleted(stack, open.issue);
}

/** Merges the pull request, and waits until WHOOSH has completed its task. */
export async function complete(stack: StackClients, { issue, pull }: Work): Promise<void> {
  await merge(stack, pull);
  await untilCompleted(stack, issue);
}

async function untilCompleted(stack: StackClients, issue: number): Promise<void> {
  const isCompleted = async () => {
    const { state } = await stack.gitea.send<{ state: string }>(
      'GET',
      `/repos/${REPOSITORY}/issues/${issue}`,
    );
    return state === 'closed' && (await taskOf(stack, issue))?.status === 'completed';
  };
  await until(isCompleted, {
    timeoutMs: WORK_TIMEOUT_MS,
    everyMs: 500,
    describe: `the task of #${issue} is completed`,
  });
}

async function read(stack: StackClients, works: readonly Work[]): Promise<Reading> {
  const { gitea } = stack;
  const get = async (path: string, ...fields: readonly string[]) =>
    pick(await gitea.send<object>('GET', `/repos/${REPOSITORY}${path}`), fields);
  const readDescription = async (pull: number) => {
    const { body, merged } = await gitea.send<{ body: string; merged: boolean }>(
      'GET',
      `/repos/${REPOSITORY}/pulls/${pull}`,
    );
    // A release can arrange the evidence of an open pull request differently. Its prose stays.
    const prose = body.split('\n').filter((line) => /^\p{L}/u.test(line));
    return merged ? body : prose.toSorted();
  };
  const readWork = async ({ issue, pull }: Work) => ({
    task: pick((await taskOf(stack, issue)) ?? {}, ['id', 'title', 'kind', 'attempt', 'status']),
    issue: await get(`/issues/${issue}`, 'id', 'title', 'body', 'state'),
    comments: (await gitea.comments(REPOSITORY, issue)).map(({ id, body, user }) => [id, user.login, body]),
    pull: await get(`/pulls/${pull}`, 'id', 'title', 'state', 'merged'),
    description: await readDescription(pull),
    files: (await gitea.send<object[]>('GET', `/repos/${REPOSITORY}/pulls/${pull}/files`)).map((file) =>
      pick(file, ['filename']),
    ),
  });
  return {
    repository: await get('', 'id', 'default_branch'),
    file: await get(`/contents/${MERGED_FILE}`, 'sha'),
    works: await Promise.all(works.map(readWork)),
  };
}

/** Fails when a field is missing, because two missing fields would be equal. */
function pick(object: object, fields: readonly string[]): object {
  const entries = Object.entries(object).filter(([name]) => fields.includes(name));
  assert.deepEqual(entries.map(([name]) => name).toSorted(), fields.toSorted());
  return Object.fromEntries(entries);
}
