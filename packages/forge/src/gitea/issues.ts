import * as z from 'zod';
import { ForgeError } from '../errors.ts';
import { type Issues } from '../forge.ts';
import {
  type Attachment,
  type Blocker,
  type Comment,
  type Emoji,
  type InvalidIssue,
  type Issue,
  type IssueFilter,
  type IssuePage,
  type ReactionTarget,
  type Timeline,
} from '../model.ts';
import { readBlockers, setDependency } from './dependencies.ts';
import { encodePath } from './domain/address.ts';
import { closedIssues } from './domain/closing-words.ts';
import {
  Author,
  Flag,
  LabelDocument,
  listOf,
  OptionalTime,
  orElse,
  Text,
  Time,
  UserDocument,
} from './documents.ts';
import { type Api, describeProblem, parse } from './http/api.ts';
import { giteaError, recover } from './http/errors.ts';
import { responseTime } from './http/requests.ts';
import { giteaLabels } from './labels.ts';
import { type RepositoryScope, WRONG_NAME } from './scope.ts';
import { DISCUSSION_BYTES_MAX, readTimeline } from './timeline.ts';

const RENAMED = 'the name belongs to another repository now';
/** The status with which Gitea refuses to close an issue that has an open dependency. */
const BLOCKED = 412;

const Attachments = listOf(
  z
    .object({ uuid: z.string(), name: z.string(), size: z.number(), created_at: Time })
    .transform(({ uuid, name, size, created_at }) => ({
      id: uuid,
      name,
      bytes: size,
      createdAt: created_at,
    })),
);

const IssueDocument = z
  .object({
    number: z.number(),
    title: z.string(),
    body: Text,
    html_url: z.string().nullable().default(null),
    state: z.enum(['open', 'closed']),
    labels: listOf(LabelDocument),
    assignees: listOf(UserDocument),
    user: Author,
    created_at: OptionalTime,
    updated_at: OptionalTime,
    comments: orElse(z.number(), 0),
    ref: Text,
    assets: Attachments,
    pull_request: z.object({ merged: Flag }).nullish(),
    repository: z.object({ id: z.number(), full_name: z.string() }),
  })
  .transform(({ number, title, body, state, ref, pull_request: pull, ...document }): Issue => ({
    repository: { id: document.repository.id, fullName: document.repository.full_name },
    number,
    title,
    body,
    url: document.html_url,
    state,
    labels: document.labels.map(({ name }) => name),
    assignees: document.assignees.map(({ login }) => login),
    author: document.user,
    createdAt: document.created_at,
    updatedAt: document.updated_at,
    commentCount: document.comments,
    ref,
    attachments: document.assets,
    pullRequest: pull ? { isMerged: pull.merged, closes: closedIssues(title, body) } : null,
  }));

const IssueName = z.object({
  number: z.number().optional().catch(undefined),
  repository: z.object({ id: z.number() }).optional().catch(undefined),
});

export const CommentDocument = z
  .object({
    id: z.number(),
    body: z.string(),
    user: Author,
    original_author: Text,
    created_at: Time,
    updated_at: OptionalTime,
    assets: Attachments,
  })
  .transform(({ id, body, user, ...document }): Comment => ({
    id,
    // Gitea names the person who imported a repository as the user of its old comments.
    author: document.original_author === '' ? user : null,
    body,
    createdAt: document.created_at,
    updatedAt: document.updated_at ?? document.created_at,
    attachments: document.assets,
  }));

export class GiteaIssues implements Issues {
  readonly #scope: RepositoryScope;
  readonly #api: Api;

  constructor(scope: RepositoryScope) {
    this.#scope = scope;
    this.#api = scope.api;
  }

  /** The response names its repository, so the last known name saves a request. Only the present name proves that an issue is gone. */
  async find(number: number): Promise<Issue | undefined> {
    const { id, session } = this.#scope;
    const path = (fullName: string): string => `/repos/${encodePath(fullName)}/issues/${number}`;
    const known = session.names.get(id) ?? (await this.#scope.get()).fullName;
    const issue = await this.#api.find(path(known), IssueDocument);
    if (issue?.repository.id === id) {
      this.#scope.confirmName(issue.repository.fullName);
      return issue;
    }
    const { fullName, hasIssues } = await this.#scope.reload();
    const request = { method: 'GET', path: path(fullName) };
    if (!hasIssues)
      throw giteaError({ ...request, status: 403, reason: 'issues are disabled in this repository' });
    const again = await this.#api.find(request.path, IssueDocument);
    if (again === undefined || again.repository.id === id) return again;
    throw giteaError({ ...request, status: 200, reason: RENAMED });
  }

  async *list(filter: IssueFilter = {}): AsyncGenerator<IssuePage> {
    const path = await this.#scope.path('issues');
    for await (const page of readIssuePages(this.#api, path, filter)) {
      if ([...page.issues, ...page.pulls].some(({ repository }) => repository.id !== this.#scope.id))
        throw giteaError({ method: 'GET', path, status: 200, reason: RENAMED });
      yield page;
    }
  }

  async create({
    title,
    body,
    ref,
    milestone,
  }: Parameters<Issues['create']>[0]): ReturnType<Issues['create']> {
    const response = await this.#api.send('POST', await this.#scope.path('issues'), {
      title,
      body,
      ref,
      milestone,
    });
    const { number, html_url: url } = parse(z.object({ number: z.number(), html_url: z.string() }), response);
    return { number, url };
  }

  async update(number: number, change: Parameters<Issues['update']>[1]): Promise<void> {
    await this.#api.send('PATCH', await this.#scope.path(`issues/${number}`), change);
  }

  async close(number: number): Promise<boolean> {
    try {
      await this.#api.send('PATCH', await this.#scope.path(`issues/${number}`), { state: 'closed' });
      return true;
    } catch (error) {
      if (error instanceof ForgeError && error.details?.['status'] === BLOCKED) return false;
      throw error;
    }
  }

  async listBlockers(number: number): Promise<Blocker[]> {
    return readBlockers(this.#api, await this.#scope.path(`issues/${number}/dependencies`));
  }

  addBlocker(number: number, blocker: number): Promise<void> {
    return setDependency(this.#scope, { number, blocker }, true);
  }

  removeBlocker(number: number, blocker: number): Promise<void> {
    return setDependency(this.#scope, { number, blocker }, false);
  }

  async addLabel(number: number, name: string): Promise<string[]> {
    const path = await this.#scope.path(`issues/${number}/labels`);
    const add = async (label: string | number): Promise<string[]> =>
      parse(listOf(LabelDocument), await this.#api.send('POST', path, { labels: [label] })).map(
        (each) => each.name,
      );
    const names = await add(name);
    if (names.includes(name)) return names;
    // Gitea 1.22 finds the label of an organization only by its id.
    const inherited = (await giteaLabels(this.#scope).listInherited()).find((label) => label.name === name);
    return inherited === undefined ? names : add(inherited.id);
  }

  getTimeline(number: number): Promise<Timeline> {
    return readTimeline(this.#scope, number);
  }

  async listComments(number: number): Promise<Comment[]> {
    const api = this.#api.with({ bytesMax: DISCUSSION_BYTES_MAX });
    return api.listUnpaged(await this.#scope.path(`issues/${number}/comments`), CommentDocument);
  }

  async listAttachments(commentId: number): Promise<Attachment[]> {
    return (
      (await this.#api.find(await this.#scope.path(`issues/comments/${commentId}/assets`), Attachments)) ?? []
    );
  }

  async createComment(number: number, body: string): Promise<number> {
    const path = await this.#scope.path(`issues/${number}/comments`);
    const { id, author } = parse(CommentDocument, await this.#api.send('POST', path, { body }));
    // A token without the scope read:user learns its user only here.
    this.#scope.session.ownUser ??= author ?? undefined;
    return id;
  }

  async attachToComment(
    id: number,
    { name, content }: { name: string; content: Uint8Array },
  ): Promise<string> {
    const form = new FormData();
    form.set('attachment', new Blob([new Uint8Array(content)]), name);
    const response = await this.#api.send(
      'POST',
      await this.#scope.path(`issues/comments/${id}/assets`),
      form,
    );
    return parse(z.object({ uuid: z.string() }), response).uuid;
  }

  /** The id of a comment is unique on its server, and no other repository knows it. */
  async updateComment(id: number, body: string): Promise<boolean> {
    const guessed = this.#scope.guessPath(`issues/comments/${id}`);
    if (guessed !== undefined && (await this.#api.send('PATCH', guessed, { body }).catch(WRONG_NAME)))
      return true;
    const path = await this.#scope.path(`issues/comments/${id}`);
    return this.#api.send('PATCH', path, { body }).then(() => true, recover(false, 'not_found'));
  }

  async react(target: ReactionTarget, emoji: Emoji): Promise<boolean> {
    const place = 'issue' in target ? target.issue : `comments/${target.comment}`;
    const path = await this.#scope.path(`issues/${place}/reactions`);
    const refused = recover(false, 'not_found', 'forbidden', 'archived');
    return this.#api.send('POST', path, { content: emoji }).then(() => true, refused);
  }
}

export async function* readIssuePages(
  api: Api,
  path: string,
  { since, label, withPulls, onlyOpen }: IssueFilter,
): AsyncGenerator<IssuePage> {
  const query = {
    state: onlyOpen === true ? 'open' : 'all',
    ...(withPulls !== true && { type: withPulls === 'only' ? 'pulls' : 'issues' }),
    ...(since !== undefined && { since: new Date(since).toISOString().replace(/\.\d{3}Z$/, 'Z') }),
    ...(label !== undefined && { labels: label }),
  };
  for await (const { entries, total, response } of api.pages(path, query))
    yield { ...parseIssues(entries), total, serverTime: responseTime(response) };
}

/** Unlike other lists, this one reports its unreadable entries, because each can be a task. */
function parseIssues(entries: readonly unknown[]): Pick<IssuePage, 'issues' | 'pulls' | 'invalid'> {
  const issues: Issue[] = [];
  const pulls: Issue[] = [];
  const invalid: InvalidIssue[] = [];
  for (const entry of entries) {
    const { data: issue, error } = IssueDocument.safeParse(entry);
    if (error === undefined) {
      (issue.pullRequest === null ? issues : pulls).push(issue);
    } else {
      const name = IssueName.safeParse(entry).data;
      invalid.push({
        repositoryId: name?.repository?.id,
        number: name?.number,
        problem: describeProblem(error),
      });
    }
  }
  return { issues, pulls, invalid };
}
