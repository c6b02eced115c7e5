import { type Branches } from '../forge.ts';
import { summarizeChecks } from '../gitea/checks.ts';
import { matchesBranch } from '../gitea/domain/glob.ts';
import { blockingRule, missingChecks, ownChecks } from '../gitea/domain/protections.ts';
import { type Commit } from '../model.ts';
import { memoryChecks } from './ci.ts';
import { addCommit, commitAt, push, tipOf } from './history.ts';
import { setState } from './issues.ts';
import { type Context, refuse, remote, type StoredCommit, type StoredRepository } from './state.ts';

export function protectionOf({ protections }: StoredRepository, branch: string) {
  return protections.values().find(({ rule }) => matchesBranch(rule, branch));
}

function commit(context: Context, branch: string, wanted: Commit, parent?: StoredCommit): void {
  const { files, removes = [], basedOn } = wanted;
  const repository = context.open('write');
  const read = basedOn === undefined ? parent?.files : commitAt(repository, basedOn).files;
  const isStale = (path: string) => read?.has(path) !== true || read.get(path) !== parent?.files.get(path);
  if (
    [...removes, ...files.flatMap(({ path, replaces }) => (replaces ? path : []))].some(isStale) ||
    files.some(({ path, replaces = false }) => replaces !== (parent?.files.has(path) ?? false))
  )
    refuse('rejected', 'A new file exists, or a file to replace does not.');
  const all = new Map(parent?.files);
  for (const { path, content } of files) all.set(path, content);
  for (const path of removes) all.delete(path);
  push(context, branch, addCommit(repository, context.user.login, parent ? [parent] : [], all));
}

export function memoryBranches(context: Context): Branches {
  const { login } = context.user;
  const isAdministrator = () => context.open().roles.get(login) === 'admin';
  const findBlockingRule = (name: string) =>
    blockingRule([...context.open().protections.values()], name, login);
  const openForPush = (name: string): StoredRepository =>
    findBlockingRule(name) === undefined
      ? context.open('write')
      : refuse('forbidden', `The branch ${name} is protected.`);
  const filesAt = (ref: string) => {
    const { branches, commits } = context.open();
    return (branches.get(ref) ?? commits.get(ref))?.files;
  };
  const isProtected = (name: string) =>
    context.open().branches.has(name) && protectionOf(context.open(), name) !== undefined;
  return remote<Branches>({
    exists: (name) => context.open().branches.has(name),
    findCommit: (name) => context.open().branches.get(name)?.id,
    commit: (name, wanted) => commit(context, name, wanted, tipOf(openForPush(name), name)),
    create(name, from, wanted) {
      if (context.open().branches.has(name)) refuse('rejected', `The branch ${name} exists.`);
      commit(context, name, wanted, tipOf(openForPush(name), from));
    },
    createAt(name, id) {
      const repository = openForPush(name);
      if (repository.branches.has(name)) refuse('conflict', `The branch ${name} exists.`);
      push(context, name, commitAt(repository, id));
    },
    ensureDefault(wanted) {
      const { branches, facts } = context.open();
      if (branches.size > 0) return false;
      commit(context, facts.defaultBranch, wanted);
      return true;
    },
    delete(name) {
      const { branches, issues, facts } = context.open('write');
      if (name === facts.defaultBranch || isProtected(name))
        refuse('forbidden', 'The default branch and a protected one cannot be deleted.');
      branches.delete(name);
      for (const stored of issues) if (stored.pull?.head === name) setState(context, stored, 'closed');
    },
    findFile: (path, ref) => filesAt(ref)?.get(path),
    listFiles: (folder, ref) =>
      [...(filesAt(ref)?.keys() ?? [])].filter((path) => path.startsWith(`${folder}/`)).toSorted(),
    listPaths: (commit) => [...(filesAt(commit)?.keys() ?? [])].toSorted(),
    findSubmodule: () => void context.open(),
    isProtected,
    getSignatureRule(name) {
      if (isAdministrator())
        return protectionOf(context.open(), name)?.needsSignatures ? 'required' : 'not_required';
      if (!context.open().branches.has(name)) return 'unknown';
      return isProtected(name) ? 'hidden' : 'not_required';
    },
    findBlockingRule: (name) => (isAdministrator() ? findBlockingRule(name) : undefined),
    getChecks: (hash) => summarizeChecks(memoryChecks(context, hash)),
    listMissingChecks: (name, reported) =>
      missingChecks(protectionOf(context.open(), name)?.requiredChecks ?? [], reported),
    getRequirements(name) {
      const rule = isProtected(name) ? protectionOf(context.open(), name) : undefined;
      return { approvals: rule?.approvals ?? 0, ownChecks: ownChecks(rule?.requiredChecks ?? []) };
    },
  });
}
