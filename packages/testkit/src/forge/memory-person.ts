import { type ForgeRepository, type Issue, type PullRequest, type MergeStyle } from '@whoosh/forge';
import { type MemoryForge } from '@whoosh/forge/memory';
import {
  type GiteaComment,
  type GiteaIssue,
  type GiteaLabel,
  type GiteaPerson,
  type GiteaPull,
  type NewCommit,
  type NewIssue,
  type NewReview,
} from '../gitea/person.ts';

/** What people do in any forge. Only a `GiteaPerson` sends other requests. */
export type Person = Omit<GiteaPerson, 'send' | 'list' | 'labelIds'>;

type Target = { readonly issue: number } | { readonly comment: number };

const VERDICTS = {
  APPROVED: 'approved',
  REQUEST_CHANGES: 'changes_requested',
  COMMENT: 'commented',
} as const;

/** Results have the form of Gitea's documents. What the in-memory forge lacks throws an error. */
export class MemoryPerson implements Person {
  readonly #memory: MemoryForge;
  readonly #login: string;

  constructor(memory: MemoryForge, login: string) {
    this.#memory = memory;
    this.#login = login;
  }

  async editRepository(repository: string, change: object): Promise<{ readonly id: number }> {
    const { id, facts } = await this.#administer(repository);
    const known = only(change, {
      name: facts.name,
      archived: facts.isArchived,
      has_pull_requests: facts.hasPullRequests,
      default_branch: facts.defaultBranch,
    });
    this.#memory.editRepository(id, {
      fullName: `${facts.owner}/${known.name}`,
      isArchived: known.archived,
      hasPullRequests: known.has_pull_requests,
      defaultBranch: known.default_branch,
    });
    return { id };
  }

  async allowOnly(repository: string, mergeStyle: MergeStyle): Promise<void> {
    this.#memory.editRepository((await this.#administer(repository)).id, { mergeStyle });
  }

  async addCollaborator(repository: string, login: string, permission = 'write'): Promise<void> {
    this.#memory.setRole((await this.#administer(repository)).id, login, permission as 'write');
  }

  /** Unlike Gitea, it sets what `settings` leaves out to the default. */
  async protect(repository: string, rule: string, settings: object = {}): Promise<void> {
    const known = only(settings, {
      enable_push: false,
      enable_status_check: false,
      status_check_contexts: ['*'],
      require_signed_commits: false,
      required_approvals: 0,
    });
    this.#memory.protect((await this.#administer(repository)).id, rule, {
      canPush: known.enable_push,
      requiredChecks: known.enable_status_check ? known.status_check_contexts : [],
      needsSignatures: known.require_signed_commits,
      approvals: known.required_approvals,
    });
  }

  async createLabel(repository: string, name: string): Promise<GiteaLabel> {
    const { labels } = await this.#open(repository);
    await labels.create({ name, color: '#cccccc', description: '' });
    return (await labels.list()).at(-1)!;
  }

  async deleteLabel(repository: string, name: string): Promise<void> {
    const remote = await this.#open(repository);
    for (const { id } of await labelsNamed(remote, [name])) await remote.labels.delete(id);
  }

  async createIssue(repository: string, wanted: NewIssue): Promise<GiteaIssue> {
    const { title, body = '', ref = '', labels = [], assignees = [] } = wanted;
    const { issues, facts, other, ...remote } = await this.#open(repository);
    await labelsNamed(remote, labels);
    const { number } = await issues.create({ title, body, ref });
    // Gitea drops both silently for a user without write access.
    if (facts.canPush) {
      for (const name of labels) await issues.addLabel(number, name);
      other.setAssignees(number, assignees);
    }
    return this.issue(repository, number);
  }

  async issues(repository: string): Promise<GiteaIssue[]> {
    const remote = await this.#open(repository);
    const issues = (await Array.fromAsync(remote.issues.list())).flatMap((page) => page.issues);
    return Promise.all(issues.toReversed().map((issue) => issueDocument(remote, issue)));
  }

  async issue(repository: string, number: number): Promise<GiteaIssue> {
    const remote = await this.#open(repository);
    return issueDocument(remote, found(await remote.issues.find(number), `#${number}`));
  }

  async editIssue(repository: string, number: number, change: object): Promise<GiteaIssue> {
    const { issues, other } = await this.#open(repository);
    const { title, body, state, assignees } = found(await issues.find(number), `#${number}`);
    const wanted = only(change, { title, body, state, assignees });
    if (wanted.assignees !== assignees) other.setAssignees(number, wanted.assignees);
    await issues.update(number, {
      title: wanted.title,
      body: wanted.body,
      ...(wanted.state === 'open' && { state: 'open' }),
    });
    if (wanted.state === 'closed' && !(await issues.close(number)))
      throw new Error(`412: an open issue blocks #${number}.`);
    return this.issue(repository, number);
  }

  async addLabels(repository: string, number: number, names: readonly string[]): Promise<void> {
    const remote = await this.#open(repository);
    await labelsNamed(remote, names);
    await Promise.all(names.map((name) => remote.issues.addLabel(number, name)));
  }

  async removeLabel(repository: string, number: number, name: string): Promise<void> {
    (await this.#open(repository)).other.removeLabel(number, name);
  }

  async setBlocker(repository: string, number: number, blocker: number, isSet = true): Promise<void> {
    await (await this.#open(repository)).issues[isSet ? 'addBlocker' : 'removeBlocker'](number, blocker);
  }

  async blockers(repository: string, number: number): Promise<number[]> {
    const all = await (await this.#open(repository)).issues.listBlockers(number);
    return all.flatMap((each) => (each === 'hidden' ? [] : each.number)).toSorted((a, b) => a - b);
  }

  async comment(repository: string, number: number, body: string): Promise<GiteaComment> {
    const id = await (await this.#open(repository)).issues.createComment(number, body);
    return { id, body, user: { login: this.#login } };
  }

  async comments(repository: string, number: number): Promise<GiteaComment[]> {
    const comments = await (await this.#open(repository)).issues.listComments(number);
    return comments.map(({ id, body, author }) => ({ id, body, user: author! }));
  }

  async editComment(repository: string, id: number, body: string): Promise<void> {
    if (!(await (await this.#open(repository)).issues.updateComment(id, body)))
      found(undefined, `The comment ${id}`);
  }

  async reactions(repository: string, on: Target): Promise<string[]> {
    return (await this.#open(repository)).other.listReactions(on);
  }

  async attach(
    repository: string,
    to: Target,
    { name, content }: Parameters<Person['attach']>[2],
  ): Promise<string> {
    if ('issue' in to) throw lacking('attachments of issues');
    return (await this.#open(repository)).issues.attachToComment(to.comment, {
      name,
      content: Buffer.from(content),
    });
  }

  async commit(repository: string, { branch, message = 'Change', files }: NewCommit): Promise<string> {
    const { branches, facts, other } = await this.#open(repository);
    const tip = await branches.findCommit(branch);
    const { paths } = other.getCommit(
      found(tip ?? (await branches.findCommit(facts.defaultBranch)), 'The default branch'),
    );
    const changes = Object.entries(files).map(([path, content]) => ({
      path,
      content,
      replaces: paths.includes(path),
    }));
    if (tip === undefined) await branches.create(branch, facts.defaultBranch, { message, files: changes });
    else await branches.commit(branch, { message, files: changes });
    return found(await branches.findCommit(branch), branch);
  }

  async createBranch(repository: string, name: string, from = 'main'): Promise<void> {
    const { branches } = await this.#open(repository);
    await branches.createAt(name, found(await branches.findCommit(from), from));
  }

  async renameBranch(repository: string, name: string, to: string): Promise<void> {
    (await this.#open(repository)).other.renameBranch(name, to);
  }

  async forcePush(repository: string, branch: string, commit: string): Promise<void> {
    (await this.#open(repository)).other.forcePush(branch, commit);
  }

  async deleteBranch(repository: string, name: string): Promise<void> {
    await (await this.#open(repository)).branches.delete(name);
  }

  async tipOf(repository: string, branch: string): Promise<string | undefined> {
    return (await this.#open(repository)).branches.findCommit(branch);
  }

  async parents(repository: string, commit: string): Promise<string[]> {
    const { branches, other } = await this.#open(repository);
    return [...other.getCommit((await branches.findCommit(commit)) ?? commit).parents];
  }

  async paths(repository: string, commit: string): Promise<string[]> {
    return [...(await this.#open(repository)).other.getCommit(commit).paths];
  }

  async readFile(repository: string, path: string, ref: string): Promise<string | undefined> {
    return (await this.#open(repository)).branches.findFile(path, ref);
  }

  async statuses(repository: string, commit: string, context: string): Promise<string[]> {
    const all = (await this.#open(repository)).other.listStatuses(commit);
    return all.flatMap((each) => (each.context === context ? each.status : []));
  }

  async setStatus(repository: string, commit: string, name: string, state: string): Promise<void> {
    const status = { name, state: state as 'pending', description: '', url: '' };
    await (await this.#open(repository)).statuses.create(commit, status);
  }

  async createPull(repository: string, pull: Parameters<Person['createPull']>[1]): Promise<GiteaPull> {
    const wanted = { base: 'main', body: '', ...pull, isDraft: pull.title.startsWith('WIP:') };
    return this.pull(repository, (await (await this.#open(repository)).pulls.create(wanted)).number);
  }

  async pull(repository: string, number: number): Promise<GiteaPull> {
    const pull = found(await (await this.#open(repository)).pulls.find(number), `#${number}`);
    return pullDocument(await this.issue(repository, number), pull);
  }

  async pulls(repository: string): Promise<GiteaPull[]> {
    const pages = await Array.fromAsync((await this.#open(repository)).issues.list({ withPulls: 'only' }));
    return Promise.all(
      pages.flatMap(({ pulls }) => pulls).map(({ number }) => this.pull(repository, number)),
    );
  }

  async changeBase(repository: string, number: number, base: string): Promise<void> {
    await (await this.#open(repository)).pulls.changeBase(number, base);
  }

  async review(repository: string, number: number, review: NewReview): Promise<{ readonly id: number }> {
    const { event, body = '', commit_id: commit, comments = [] } = review;
    const { pulls } = await this.#open(repository);
    const lines = comments.map(({ path, body: text, ...place }) =>
      'new_position' in place
        ? { path, body: text, line: place.new_position, side: 'new' as const }
        : { path, body: text, line: place.old_position, side: 'old' as const },
    );
    await pulls.createReview(number, { verdict: VERDICTS[event], body, commit, comments: lines });
    return (await pulls.listReviews(number)).findLast(({ author }) => author?.login === this.#login)!;
  }

  async dismissReview(repository: string, number: number, id: number): Promise<void> {
    (await this.#open(repository)).other.dismissReview(number, id);
  }

  async requestReview(repository: string, number: number, login: string): Promise<void> {
    if (!(await (await this.#open(repository)).pulls.requestReview(number, login)))
      throw new Error(`422: ${login} cannot review #${number}.`);
  }

  async askedReviewers(repository: string, number: number): Promise<string[]> {
    const { activity } = await (await this.#open(repository)).issues.getTimeline(number);
    return activity.flatMap((entry) => (entry.type === 'review_requested' ? entry.target.login : []));
  }

  async merge(repository: string, number: number): Promise<void> {
    const { head } = await this.pull(repository, number);
    const outcome = await (await this.#open(repository)).merging.merge(number, head.sha);
    if (outcome.state !== 'done') throw new Error(`#${number} is not merged: ${JSON.stringify(outcome)}`);
  }

  async #open(repository: string) {
    const forge = this.#memory.as(this.#login);
    const facts = await forge.getRepository(repository);
    return {
      ...forge.repository(facts.id),
      id: facts.id,
      facts,
      other: this.#memory.otherActions(this.#login, facts.id),
    };
  }

  async #administer(repository: string) {
    const opened = await this.#open(repository);
    if (!opened.facts.canAdminister)
      throw new Error(`403: ${this.#login} does not administer ${repository}.`);
    return opened;
  }
}

function lacking(what: string): Error {
  return new Error(`The in-memory forge has no ${what}. Give the test the option ON_GITEA.`);
}

/** Fills in the defaults, and throws for a key that they do not have. */
function only<Known extends object>(given: object, defaults: Known): Known {
  for (const key of Object.keys(given)) if (!(key in defaults)) throw lacking(key);
  return { ...defaults, ...given };
}

function found<T>(value: T | undefined, what: string): T {
  if (value === undefined) throw new Error(`404: ${what} does not exist.`);
  return value;
}

async function labelsNamed({ labels }: Pick<ForgeRepository, 'labels'>, names: readonly string[]) {
  const all = await labels.list();
  return names.map((wanted) =>
    found(
      all.find(({ name }) => name === wanted),
      `The label ${wanted}`,
    ),
  );
}

async function issueDocument(remote: ForgeRepository, issue: Issue): Promise<GiteaIssue> {
  const { number, title, body, state, author, updatedAt } = issue;
  const labels = await labelsNamed(remote, issue.labels);
  return {
    id: number,
    number,
    title,
    body,
    state,
    labels,
    user: author!,
    updated_at: new Date(updatedAt!).toISOString(),
  };
}

function pullDocument(issue: GiteaIssue, pull: PullRequest): GiteaPull {
  const head = { ref: pull.headBranch ?? `refs/pull/${pull.number}/head`, sha: pull.headCommit };
  return { ...issue, draft: pull.isDraft, merged: pull.isMerged, head, base: { ref: pull.baseBranch } };
}
