import { sha256Hex } from '@whoosh/stdx';
import { type Branches, type PullRequests } from '../forge.ts';
import { summarizeChecks } from '../gitea/checks.ts';
import { closedIssues } from '../gitea/domain/closing-words.ts';
import { matchesBranch } from '../gitea/domain/glob.ts';
import { blockingRule, missingChecks, needsSignatures } from '../gitea/domain/protections.ts';
import { type Commit, type PullCommit, type PullRequest } from '../model.ts';
import { memoryChecks } from './ci.ts';
import { addIssue } from './issues.ts';
import { historyOf } from './merging.ts';
import {
  type Context,
  refuse,
  remote,
  type StoredIssue,
  storedIssue,
  type StoredRepository,
} from './state.ts';

type StoredPull = StoredIssue & Required<Pick<StoredIssue, 'pull'>>;

export function commit(
  repository: StoredRepository,
  name: string,
  { message, files, removes = [], basedOn }: Commit,
  from?: string,
): void {
  const parent = from === undefined ? undefined : branch(repository, from);
  const read = parent?.history.find(({ id }) => id === (basedOn ?? parent.commit))?.files;
  const isStale = (path: string) => read?.has(path) !== true || read.get(path) !== parent?.files.get(path);
  if (
    (name !== from && repository.branches.has(name)) ||
    [...removes, ...files.flatMap(({ path, replaces }) => (replaces ? path : []))].some(isStale) ||
    files.some(({ path, replaces = false }) => replaces !== (parent?.files.has(path) ?? false))
  )
    refuse('rejected', 'The branch or a new file exists, or a file to replace does not.');
  const id = sha256Hex(JSON.stringify([parent?.commit, message, files, removes])).slice(0, 40);
  const parents = parent === undefined ? [] : [parent.commit];
  const all = new Map([
    ...(parent?.files ?? []),
    ...files.map(({ path, content }) => [path, content] as const),
  ]);
  for (const path of removes) all.delete(path);
  repository.branches.set(name, {
    commit: id,
    history: [{ id, parents, files: all }, ...(parent?.history ?? [])],
    files: all,
  });
}

function branch({ branches }: StoredRepository, name: string) {
  return branches.get(name) ?? refuse('not_found', `The branch ${name} does not exist.`);
}

function storedPulls({ issues }: StoredRepository): StoredPull[] {
  return issues.filter((stored): stored is StoredPull => stored.pull !== undefined);
}

export function memoryBranches(context: Context): Branches {
  const findBlockingRule = (name: string) =>
    blockingRule(context.open().protections, name, context.user.login);
  const filesAt = (ref: string) => {
    const { branches } = context.open();
    const commits = branches.values().flatMap(({ history }) => history);
    return (branches.get(ref) ?? commits.find(({ id }) => id === ref))?.files;
  };
  return remote<Branches>({
    exists: (name) => context.open().branches.has(name),
    findCommit: (name) => context.open().branches.get(name)?.commit,
    commit(name, wanted) {
      if (findBlockingRule(name) !== undefined) refuse('forbidden', `The branch ${name} is protected.`);
      commit(context.open('write'), name, wanted, name);
    },
    create(name, from, wanted) {
      if (name === from) refuse('rejected', `The branch ${name} exists.`);
      if (findBlockingRule(name) !== undefined) refuse('forbidden', `The branch ${name} is protected.`);
      commit(context.open('write'), name, wanted, from);
    },
    createAt(name, id) {
      if (findBlockingRule(name) !== undefined) refuse('forbidden', `The branch ${name} is protected.`);
      const { branches } = context.open('write');
      if (branches.has(name)) refuse('conflict', `The branch ${name} exists.`);
      const history = historyOf(branches.values(), id);
      branches.set(name, { commit: id, history, files: new Map(history[0]?.files) });
    },
    ensureDefault(wanted) {
      const { branches, facts } = context.open();
      if (branches.size > 0) return false;
      commit(context.open('write'), facts.defaultBranch, wanted);
      return true;
    },
    delete(name) {
      const repository = context.open('write');
      if (name === repository.facts.defaultBranch)
        refuse('forbidden', 'The default branch cannot be deleted.');
      repository.branches.delete(name);
      for (const { issue, pull } of storedPulls(repository)) if (pull.head === name) issue.state = 'closed';
    },
    findFile: (path, ref) => filesAt(ref)?.get(path),
    listFiles: (folder, ref) =>
      [...(filesAt(ref)?.keys() ?? [])].filter((path) => path.startsWith(`${folder}/`)),
    findSubmodule: () => void context.open(),
    isProtected(name) {
      const { branches, protections } = context.open();
      return branches.has(name) && protections.some(({ rule }) => matchesBranch(rule, name));
    },
    getSignatureRule(name) {
      const { roles, protections, branches } = context.open();
      if (roles.get(context.user.login) === 'admin')
        return needsSignatures(protections, name) ? 'required' : 'not_required';
      if (!branches.has(name)) return 'unknown';
      return protections.some(({ rule }) => matchesBranch(rule, name)) ? 'hidden' : 'not_required';
    },
    findBlockingRule: (name) =>
      context.open().roles.get(context.user.login) === 'admin' ? findBlockingRule(name) : undefined,
    getChecks: (hash) => summarizeChecks(memoryChecks(context, hash)),
    listMissingChecks(name, reported) {
      const protection = context.open().protections.find(({ rule }) => matchesBranch(rule, name));
      return missingChecks(protection?.requiredChecks ?? [], reported);
    },
  });
}

function pullView({ branches, facts }: StoredRepository, { issue, pull }: StoredPull): PullRequest {
  const { number, url, state, author, title, body, updatedAt } = issue;
  const head = branches.get(pull.head);
  return {
    number,
    url: url ?? '',
    state,
    author,
    title,
    body,
    isDraft: pull.isDraft,
    isMerged: pull.merged !== undefined,
    isMergeable: pull.isDraft ? null : true,
    openedAt: issue.createdAt,
    closedAt: state === 'closed' ? updatedAt : null,
    mergeCommit: pull.merged?.commit ?? null,
    mergedBy: pull.merged?.by ?? null,
    baseBranch: pull.base,
    baseCommit: branches.get(pull.base)?.commit ?? '',
    headBranch: head === undefined ? null : pull.head,
    headRepository: facts.id,
    headCommit: head?.commit ?? '',
    closes: closedIssues(title, body),
  };
}

/** This forge does not store who has made a commit. */
function pullCommits(repository: StoredRepository, { pull }: StoredPull): PullCommit[] {
  const base = branch(repository, pull.base);
  const tip = base.history.find(({ id }) => id === pull.merged?.commit)?.parents[0] ?? base.commit;
  const inBase = new Set(historyOf(repository.branches.values(), tip).map(({ id }) => id));
  return branch(repository, pull.head)
    .history.filter(({ id }) => !inBase.has(id))
    .map(({ id, parents }) => ({ id, parents, author: '', committer: '' }));
}

export function memoryPulls(context: Context): PullRequests {
  const { user } = context;
  const all = () => storedPulls(context.open()).map((stored) => pullView(context.open(), stored));
  const get = (number: number): StoredPull => {
    const { pull, ...stored } = storedIssue(context.open(), number);
    return { ...stored, pull: pull ?? refuse('not_found', `#${number} is no pull request.`) };
  };
  const change = (number: number, fields: Partial<StoredIssue['issue']>, isDraft?: boolean): PullRequest => {
    const stored = get(number);
    const repository = context.open(stored.issue.author?.id === user.id ? 'comment' : 'write');
    Object.assign(stored.issue, fields, { updatedAt: context.now() });
    stored.pull.isDraft = isDraft ?? stored.pull.isDraft;
    return pullView(repository, stored);
  };
  const added = (number: number): [string, string][] => {
    const { base, head } = get(number).pull;
    return [...branch(context.open(), head).files].filter(
      ([path]) => !branch(context.open(), base).files.has(path),
    );
  };
  return remote<PullRequests>({
    find: (number) => all().find((pull) => pull.number === number),
    findOwn: (base, head) =>
      all().find(
        (pull) => pull.author?.id === user.id && pull.baseBranch === base && pull.headBranch === head,
      ),
    listOpen: () => all().filter(({ state }) => state === 'open' && context.open().facts.hasPullRequests),
    create({ base, head, title, body, isDraft = false }) {
      const repository = context.open('write');
      if (!repository.facts.hasPullRequests) refuse('not_found', 'Pull requests are disabled.');
      for (const name of [base, head]) branch(repository, name);
      if (all().some((pull) => pull.state === 'open' && pull.baseBranch === base && pull.headBranch === head))
        refuse('conflict', 'An open pull request has these branches.');
      const pull = { base, head, isDraft, reviews: [] };
      return pullView(repository, Object.assign(addIssue(context, { title, body, ref: '' }), { pull }));
    },
    update: (number, { title, body, isDraft }) =>
      change(number, { title, ...(body !== undefined && { body }) }, isDraft),
    close: (number) => change(number, { state: 'closed' }),
    changeBase(number, base) {
      branch(context.open('write'), base);
      Object.assign(get(number).pull, { base, baseChangedAt: context.now() });
      return change(number, {});
    },
    requestReview: (number, login) => context.open('write') && get(number).issue.author?.login !== login,
    removeReviewRequest: () => void context.open('write'),
    listFiles: (number) => added(number).map(([path]) => ({ path, previousPath: null })),
    listCommits: (number) => pullCommits(context.open(), get(number)),
    listSignatures: (number) => [
      { commit: pullView(context.open(), get(number)).headCommit, state: 'unsigned' },
    ],
    getDiff: (number) =>
      added(number)
        .map(([path, text]) => `+++ b/${path}\n@@ @@\n${text.replaceAll(/^/gm, '+')}\n`)
        .join(''),
    listReviews: (number) => get(number).pull.reviews,
    listLineComments: (number, reviewId) => [
      ...(get(number).pull.reviews.find(({ id }) => id === reviewId)?.comments ??
        refuse('not_found', 'The review does not exist.')),
    ],
    createReview(number, { verdict, body, comments: lines = [], commit: seen }) {
      const { issue, pull } = get(number);
      if (verdict !== 'commented') {
        if (issue.author?.id === user.id) refuse('rejected', 'The author can only comment.');
        for (const earlier of pull.reviews)
          earlier.isDismissed ||=
            verdict === 'approved' && earlier.author?.id === user.id && earlier.verdict !== 'commented';
      }
      const review = { id: context.nextId(), author: user, verdict, body, submittedAt: context.now() };
      const comments = lines.map((line) => ({
        ...line,
        id: context.nextId(),
        author: user,
        createdAt: review.submittedAt,
        updatedAt: review.submittedAt,
      }));
      const head = { commit: seen ?? branch(context.open(), pull.head).commit, isStale: false };
      pull.reviews.push({
        ...review,
        ...head,
        isDismissed: false,
        lineComments: comments.length,
        entry: context.nextId(),
        comments,
      });
    },
  });
}
