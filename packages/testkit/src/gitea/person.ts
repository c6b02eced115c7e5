/** What people do in Gitea. Repositories are named `owner/name`, and results are Gitea's own documents. */
import { execFile } from 'node:child_process';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type MergeStyle } from '@whoosh/forge';
import { until } from '../until.ts';

const REQUEST_TIMEOUT_MS = 60_000;
const PAGE_SIZE = 50;
const MERGE_RETRY_MS = 200;

export interface GiteaLabel {
  readonly id: number;
  readonly name: string;
}

export interface GiteaComment {
  readonly id: number;
  readonly body: string;
  readonly user: { readonly login: string };
}

export interface GiteaIssue extends GiteaComment {
  readonly number: number;
  readonly title: string;
  readonly state: string;
  readonly labels: readonly GiteaLabel[];
  readonly updated_at: string;
}

export interface GiteaPull extends GiteaIssue {
  readonly draft: boolean;
  readonly merged: boolean;
  readonly head: { readonly ref: string; readonly sha: string };
  readonly base: { readonly ref: string };
}

export interface NewIssue {
  readonly title: string;
  readonly body?: string;
  /** The branch for the work. */
  readonly ref?: string;
  /** Names of labels that the repository has. */
  readonly labels?: readonly string[];
  readonly assignees?: readonly string[];
}

export interface NewCommit {
  /** Starts at the default branch when it does not exist. */
  readonly branch: string;
  readonly message?: string;
  /** The new content by path. */
  readonly files: Readonly<Record<string, string>>;
}

export interface NewReview {
  readonly event: 'APPROVED' | 'REQUEST_CHANGES' | 'COMMENT';
  readonly body?: string;
  /** The default is the head. */
  readonly commit_id?: string;
  readonly comments?: readonly ({ path: string; body: string } & (
    | { new_position: number }
    | { old_position: number }
  ))[];
}

export class GiteaRefusal extends Error {
  readonly status: number;

  constructor(request: string, status: number, text: string) {
    super(`${request}: ${status} ${text.slice(0, 500)}`);
    this.status = status;
  }
}

export class GiteaPerson {
  readonly #url: string;
  readonly #headers: Readonly<Record<string, string>>;

  /** @param headers authenticate the person */
  constructor(url: string, headers: Readonly<Record<string, string>>) {
    this.#url = url;
    this.#headers = headers;
  }

  /** Sends any request. `path` begins after `/api/v1`. Throws a `GiteaRefusal` unless the status is 2xx. */
  async send<T = unknown>(method: string, path: string, body?: unknown): Promise<T> {
    const isJson = body !== undefined && !(body instanceof FormData);
    const response = await fetch(`${this.#url}/api/v1${path}`, {
      method,
      headers: { ...this.#headers, ...(isJson && { 'content-type': 'application/json' }) },
      body: isJson ? JSON.stringify(body) : (body ?? null),
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    const text = await response.text();
    if (!response.ok) throw new GiteaRefusal(`${method} ${path}`, response.status, text);
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  /** Reads all pages of a list. */
  async list<T>(path: string): Promise<T[]> {
    const items: T[] = [];
    for (let page = 1; ; page += 1) {
      const query = `${path.includes('?') ? '&' : '?'}limit=${PAGE_SIZE}&page=${page}`;
      const found = await this.send<T[] | { data: T[] }>('GET', `${path}${query}`);
      const added = Array.isArray(found) ? found : found.data;
      items.push(...added);
      if (added.length < PAGE_SIZE) return items;
    }
  }

  editRepository(repository: string, change: object): Promise<{ readonly id: number }> {
    return this.send('PATCH', `/repos/${repository}`, change);
  }

  async allowOnly(repository: string, style: MergeStyle): Promise<void> {
    await this.editRepository(repository, {
      has_pull_requests: true,
      default_merge_style: style,
      allow_merge_commits: style === 'merge',
      allow_squash_merge: style === 'squash',
      allow_rebase: style === 'rebase',
      allow_rebase_explicit: style === 'rebase-merge',
      allow_fast_forward_only_merge: style === 'fast-forward-only',
    });
  }

  async addCollaborator(repository: string, login: string, permission = 'write'): Promise<void> {
    await this.send('PUT', `/repos/${repository}/collaborators/${login}`, { permission });
  }

  /** Creates the rule, or changes it when it exists. */
  async protect(repository: string, rule: string, settings: object = {}): Promise<void> {
    const path = `/repos/${repository}/branch_protections`;
    const rules = await this.send<{ rule_name: string }[]>('GET', path);
    if (rules.some(({ rule_name: name }) => name === rule))
      await this.send('PATCH', `${path}/${encodeURIComponent(rule)}`, settings);
    else await this.send('POST', path, { rule_name: rule, ...settings });
  }

  createLabel(repository: string, name: string): Promise<GiteaLabel> {
    return this.send('POST', `/repos/${repository}/labels`, { name, color: '#cccccc' });
  }

  async deleteLabel(repository: string, name: string): Promise<void> {
    const [id] = await this.labelIds(repository, [name]);
    await this.send('DELETE', `/repos/${repository}/labels/${id}`);
  }

  /** Throws for an unknown name, which Gitea would ignore. */
  async labelIds(repository: string, names: readonly string[]): Promise<number[]> {
    const labels = names.length === 0 ? [] : await this.list<GiteaLabel>(`/repos/${repository}/labels`);
    return names.map((wanted) => {
      const found = labels.find(({ name }) => name === wanted);
      if (found === undefined) throw new Error(`${repository} has no label ${wanted}.`);
      return found.id;
    });
  }

  async createIssue(repository: string, issue: NewIssue): Promise<GiteaIssue> {
    const labels = await this.labelIds(repository, issue.labels ?? []);
    return this.send('POST', `/repos/${repository}/issues`, { ...issue, labels });
  }

  /** All issues without pull requests, the oldest first. */
  async issues(repository: string): Promise<GiteaIssue[]> {
    const issues = await this.list<GiteaIssue>(`/repos/${repository}/issues?state=all&type=issues`);
    return issues.toSorted((a, b) => a.number - b.number);
  }

  issue(repository: string, number: number): Promise<GiteaIssue> {
    return this.send('GET', `/repos/${repository}/issues/${number}`);
  }

  editIssue(repository: string, number: number, change: object): Promise<GiteaIssue> {
    return this.send('PATCH', `/repos/${repository}/issues/${number}`, change);
  }

  async addLabels(repository: string, number: number, names: readonly string[]): Promise<void> {
    const labels = await this.labelIds(repository, names);
    await this.send('POST', `/repos/${repository}/issues/${number}/labels`, { labels });
  }

  async removeLabel(repository: string, number: number, name: string): Promise<void> {
    const [id] = await this.labelIds(repository, [name]);
    await this.send('DELETE', `/repos/${repository}/issues/${number}/labels/${id}`);
  }

  /** Adds or removes a dependency on another issue of the repository. */
  async setBlocker(repository: string, number: number, blocker: number, isSet = true): Promise<void> {
    const [owner, repo] = repository.split('/');
    const path = `/repos/${repository}/issues/${number}/dependencies`;
    await this.send(isSet ? 'POST' : 'DELETE', path, { owner, repo, index: blocker });
  }

  /** The open issues that it depends on, in the order of their numbers. */
  async blockers(repository: string, number: number): Promise<number[]> {
    const all = await this.send<GiteaIssue[]>('GET', `/repos/${repository}/issues/${number}/dependencies`);
    return all.flatMap((each) => (each.state === 'open' ? each.number : [])).toSorted((a, b) => a - b);
  }

  comment(repository: string, number: number, body: string): Promise<GiteaComment> {
    return this.send('POST', `/repos/${repository}/issues/${number}/comments`, { body });
  }

  comments(repository: string, number: number): Promise<GiteaComment[]> {
    return this.send('GET', `/repos/${repository}/issues/${number}/comments`);
  }

  async editComment(repository: string, id: number, body: string): Promise<void> {
    await this.send('PATCH', `/repos/${repository}/issues/comments/${id}`, { body });
  }

  async reactions(repository: string, on: { readonly issue: number } | { readonly comment: number }) {
    const path = `/repos/${repository}/issues/${'issue' in on ? on.issue : `comments/${on.comment}`}/reactions`;
    return ((await this.send<{ content: string }[] | null>('GET', path)) ?? []).map(({ content }) => content);
  }

  /** Attaches a file to an issue or a comment. Returns the id in its address, `/attachments/{id}`. */
  async attach(
    repository: string,
    to: { readonly issue: number } | { readonly comment: number },
    file: { readonly name: string; readonly content: string | Uint8Array<ArrayBuffer> },
  ): Promise<string> {
    const form = new FormData();
    form.set('attachment', new Blob([file.content]), file.name);
    const path = `/repos/${repository}/issues/${'issue' in to ? to.issue : `comments/${to.comment}`}/assets`;
    return (await this.send<{ uuid: string }>('POST', path, form)).uuid;
  }

  /** Returns the hash of the commit. It costs about a second, because Gitea runs its git hooks. */
  async commit(repository: string, { branch, message = 'Change', files }: NewCommit): Promise<string> {
    const base = `/repos/${repository}`;
    const exists = (await this.#find(`${base}/branches/${branch}`)) !== undefined;
    const changes = Object.entries(files).map(async ([path, content]) => {
      const query = exists ? `?ref=${encodeURIComponent(branch)}` : '';
      const sha = (await this.#find<{ sha?: string }>(`${base}/contents/${path}${query}`))?.sha;
      const operation = sha === undefined ? 'create' : 'update';
      return { operation, path, sha, content: Buffer.from(content).toString('base64') };
    });
    const { commit } = await this.send<{ commit: { sha: string } }>('POST', `${base}/contents`, {
      ...(exists ? { branch } : { new_branch: branch }),
      message,
      files: await Promise.all(changes),
    });
    return commit.sha;
  }

  async createBranch(repository: string, name: string, from = 'main'): Promise<void> {
    await this.send('POST', `/repos/${repository}/branches`, { new_branch_name: name, old_ref_name: from });
  }

  async renameBranch(repository: string, name: string, to: string): Promise<void> {
    await this.send('PATCH', `/repos/${repository}/branches/${name}`, { name: to });
  }

  /** Moves a branch to any commit of the repository. Only git can do this, and there the owner of the token is the pusher. */
  async forcePush(repository: string, branch: string, commit: string): Promise<void> {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh-push-'));
    const script =
      'git init -q --bare; git fetch -q "$1" "$2"; git -c http.extraHeader="$4" push -qf "$1" "$2:refs/heads/$3"';
    const given = [
      `${this.#url}/${repository}.git`,
      commit,
      branch,
      `Authorization: ${this.#headers['authorization']}`,
    ];
    await promisify(execFile)('sh', ['-ec', script, 'sh', ...given], {
      cwd: folder.path,
      env: { PATH: process.env['PATH'] },
    });
  }

  async deleteBranch(repository: string, name: string): Promise<void> {
    await this.send('DELETE', `/repos/${repository}/branches/${name}`);
  }

  /** Undefined when the branch does not exist. */
  async tipOf(repository: string, branch: string): Promise<string | undefined> {
    return (await this.#find<{ commit: { id: string } }>(`/repos/${repository}/branches/${branch}`))?.commit
      .id;
  }

  async parents(repository: string, commit: string): Promise<string[]> {
    const path = `/repos/${repository}/git/commits/${commit}?stat=false&files=false&verification=false`;
    return (await this.send<{ parents: { sha: string }[] }>('GET', path)).parents.map(({ sha }) => sha);
  }

  /** All files of a commit, sorted. */
  async paths(repository: string, commit: string): Promise<string[]> {
    const path = `/repos/${repository}/git/trees/${commit}?recursive=true`;
    const { tree } = await this.send<{ tree: { path: string; type: string }[] }>('GET', path);
    return tree.flatMap((entry) => (entry.type === 'blob' ? entry.path : [])).toSorted();
  }

  async readFile(repository: string, path: string, ref: string): Promise<string | undefined> {
    const file = await this.#find<{ content: string }>(`/repos/${repository}/contents/${path}?ref=${ref}`);
    return file && Buffer.from(file.content, 'base64').toString();
  }

  /** The states that one check has reported on a commit, the oldest first. */
  async statuses(repository: string, commit: string, context: string): Promise<string[]> {
    type Status = { id: number; context: string; status: string };
    const all = await this.list<Status>(`/repos/${repository}/statuses/${commit}`);
    const own = all.filter((each) => each.context === context);
    return own.toSorted((a, b) => a.id - b.id).map(({ status }) => status);
  }

  async setStatus(repository: string, commit: string, context: string, state: string): Promise<void> {
    await this.send('POST', `/repos/${repository}/statuses/${commit}`, { context, state });
  }

  createPull(
    repository: string,
    pull: { readonly head: string; readonly base?: string; readonly title: string; readonly body?: string },
  ): Promise<GiteaPull> {
    return this.send('POST', `/repos/${repository}/pulls`, { base: 'main', ...pull });
  }

  pull(repository: string, number: number): Promise<GiteaPull> {
    return this.send('GET', `/repos/${repository}/pulls/${number}`);
  }

  /** The newest first. */
  async pulls(repository: string): Promise<GiteaPull[]> {
    const pulls = await this.list<GiteaPull>(`/repos/${repository}/pulls?state=all`);
    return pulls.toSorted((a, b) => b.number - a.number);
  }

  async changeBase(repository: string, number: number, base: string): Promise<void> {
    await this.send('PATCH', `/repos/${repository}/pulls/${number}`, { base });
  }

  review(repository: string, number: number, review: NewReview): Promise<{ readonly id: number }> {
    return this.send('POST', `/repos/${repository}/pulls/${number}/reviews`, review);
  }

  /** Needs an administrator of the repository. */
  async dismissReview(repository: string, number: number, id: number): Promise<void> {
    await this.send('POST', `/repos/${repository}/pulls/${number}/reviews/${id}/dismissals`, {
      message: 'Dismissed.',
    });
  }

  async requestReview(repository: string, number: number, login: string): Promise<void> {
    await this.send('POST', `/repos/${repository}/pulls/${number}/requested_reviewers`, {
      reviewers: [login],
    });
  }

  /** Everybody who was ever asked for a review, once for each request. */
  async askedReviewers(repository: string, number: number): Promise<string[]> {
    type Entry = { type: string; assignee: { login: string }; removed_assignee: boolean };
    const entries = await this.send<Entry[]>('GET', `/repos/${repository}/issues/${number}/timeline`);
    const requests = entries.filter((entry) => entry.type === 'review_request' && !entry.removed_assignee);
    return requests.map(({ assignee }) => assignee.login);
  }

  /** Tries again, because Gitea refuses a merge while it checks the pull request for conflicts. */
  async merge(repository: string, number: number): Promise<void> {
    const path = `/repos/${repository}/pulls/${number}`;
    const isMerged = async () => {
      if (!(await this.send<{ mergeable: boolean }>('GET', path)).mergeable) return false;
      await this.send('POST', `${path}/merge`, { Do: 'merge' });
      return true;
    };
    await until(isMerged, { everyMs: MERGE_RETRY_MS, describe: `the merge of #${number}` });
  }

  #find<T>(path: string): Promise<T | undefined> {
    return this.send<T>('GET', path).catch((error: unknown) => {
      if (error instanceof GiteaRefusal && error.status === 404) return undefined;
      throw error;
    });
  }
}
