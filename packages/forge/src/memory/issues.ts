import { type Issues, type Labels } from '../forge.ts';
import { closedIssues } from '../gitea/domain/closing-words.ts';
import { type Issue, type IssueFilter, type IssuePage, type Timeline } from '../model.ts';
import { memoryBlockers } from './planning.ts';
import {
  type Context,
  refuse,
  remote,
  type StoredIssue,
  storedIssue,
  type StoredRepository,
} from './state.ts';

export function addIssue(
  context: Context,
  { title, body, ref }: Pick<Issue, 'title' | 'body' | 'ref'>,
): StoredIssue {
  const { facts, issues } = context.open('comment');
  if (title === '') refuse('rejected', 'The title is empty.');
  const number = issues.length + 1;
  const url = `http://forge.invalid/${facts.fullName}/issues/${number}`;
  const empty = { labels: [], assignees: [], attachments: [], pullRequest: null, commentCount: 0 };
  const given = {
    repository: facts,
    number,
    url,
    title,
    body,
    ref,
    author: context.user,
    createdAt: context.now(),
    updatedAt: context.now(),
  };
  const stored: StoredIssue = {
    issue: { ...empty, ...given, state: 'open' },
    events: [],
    closer: null,
    comments: [],
  };
  issues.push(stored);
  return stored;
}

export function issuePage(
  repositories: readonly StoredRepository[],
  filter: IssueFilter,
  serverTime: number,
): IssuePage {
  const { since = 0, label, withPulls = false, onlyOpen = false } = filter;
  const all = repositories.flatMap((repository) => {
    const wanted = repository.labels.values().find(({ name }) => name === label)?.name;
    return repository.issues
      .map((stored) => issueView(repository, stored))
      .filter(({ updatedAt, state }) => (updatedAt ?? 0) >= since && (!onlyOpen || state === 'open'))
      .filter(({ labels }) => wanted === undefined || labels.includes(wanted))
      .toReversed();
  });
  const issues = all.filter(({ pullRequest }) => withPulls !== 'only' && pullRequest === null);
  const pulls = all.filter(({ pullRequest }) => withPulls !== false && pullRequest !== null);
  return structuredClone({ issues, pulls, invalid: [], total: issues.length + pulls.length, serverTime });
}

function issueView(
  { facts: { id, fullName } }: StoredRepository,
  { issue, pull, comments }: StoredIssue,
): Issue {
  const pullRequest = pull ? { isMerged: false, closes: closedIssues(issue.title, issue.body) } : null;
  return { ...issue, repository: { id, fullName }, pullRequest, commentCount: comments.length };
}

function timelineView(repository: StoredRepository, number: number, serverTime: number): Timeline {
  const { events, comments, closer, dependencies } = storedIssue(repository, number);
  const closing = repository.issues.filter((each) =>
    issueView(repository, each).pullRequest?.closes.includes(number),
  );
  return {
    events,
    activity: comments.map(({ id: entry, createdAt: at, author: user, body }) => ({
      type: 'comment',
      entry,
      at,
      user,
      body,
      updatedAt: at,
    })),
    hasDependencies: dependencies !== undefined,
    newestEntry: Math.max(events.at(-1)?.entry ?? 0, comments.at(-1)?.id ?? 0),
    closedBy: closing.map(({ issue }) => issue.number),
    closer,
    serverTime,
  };
}

function findComment({ issues }: StoredRepository, id: number) {
  return issues.flatMap(({ comments }) => comments).find((each) => each.id === id);
}

function edit(context: Context, number: number, change: Partial<Issue>): StoredIssue {
  const stored = storedIssue(context.open('write'), number);
  Object.assign(stored.issue, change, { updatedAt: context.now() });
  return stored;
}

export function memoryIssues(context: Context): Issues {
  const { user } = context;
  const blockers = memoryBlockers(context);
  const methods = remote<Omit<Issues, 'list'>>({
    find(number) {
      const repository = context.open();
      if (!repository.facts.hasIssues) refuse('forbidden', 'Issues are disabled.');
      const stored = repository.issues[number - 1];
      return stored && issueView(repository, stored);
    },
    create(wanted) {
      const { number, url } = addIssue(context, wanted).issue;
      return { number, url: url ?? '' };
    },
    update: (number, change) => void edit(context, number, change),
    close(number) {
      if (blockers.listBlockers(number).length > 0) return false;
      edit(context, number, { state: 'closed' }).closer = context.user.login;
      return true;
    },
    ...blockers,
    addLabel(number, name) {
      const repository = context.open('write');
      const { issue, events } = storedIssue(repository, number);
      const label = repository.labels.values().find((each) => each.name === name);
      if (label !== undefined && !issue.labels.includes(name)) {
        const at = context.now();
        Object.assign(issue, { labels: [...issue.labels, name], updatedAt: at });
        events.push({
          type: 'label_set',
          entry: context.nextId(),
          at,
          user: user.login,
          labelId: label.id,
          label: name,
        });
      }
      return [...issue.labels];
    },
    getTimeline: (number) => timelineView(context.open(), number, context.now()),
    listComments: (number) => storedIssue(context.open(), number).comments,
    listAttachments: (id) => [...(findComment(context.open(), id)?.attachments ?? [])],
    createComment(number, body) {
      const { issue, comments } = storedIssue(context.open('comment'), number);
      const id = context.nextId();
      issue.updatedAt = context.now();
      comments.push({
        id,
        author: user,
        body,
        createdAt: context.now(),
        updatedAt: context.now(),
        attachments: [],
      });
      return id;
    },
    attachToComment(id, { name, content }) {
      const comment =
        findComment(context.open('comment'), id) ?? refuse('not_found', 'There is no such comment.');
      if (comment.author?.id !== user.id) context.open('write');
      const file = { id: crypto.randomUUID(), name, bytes: content.length, createdAt: context.now() };
      comment.attachments = [...comment.attachments, file];
      return file.id;
    },
    updateComment(id, body) {
      const comment = findComment(context.open('comment'), id);
      if (comment === undefined) return false;
      if (comment.author?.id !== user.id) context.open('admin');
      comment.body = body;
      comment.updatedAt = context.now();
      return true;
    },
    react(target) {
      const { issues, facts } = context.open();
      if (facts.isArchived) return false;
      if ('issue' in target) return issues[target.issue - 1] !== undefined;
      return issues.some(({ comments }) => comments.some(({ id }) => id === target.comment));
    },
  });
  return {
    ...methods,
    async *list(filter = {}) {
      yield issuePage([context.open()], filter, context.now());
    },
  };
}

export function memoryLabels(context: Context): Labels {
  return remote<Labels>({
    list: () => [...context.open().labels.values()],
    listInherited: () => [],
    create({ name }) {
      const id = context.nextId();
      context.open('write').labels.set(id, { id, name });
    },
    delete: (id) => void context.open('write').labels.delete(id),
  });
}
