/** Creates the repositories and their settings through the API. Each step skips what an interrupted import has created. */
import { existsSync } from 'node:fs';
import { cp, lchown, mkdir, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type ImportContext } from './import-context.ts';
import { type OldRepository } from './old-state.ts';

/** The value of `repository.status` once Gitea has finished creating it. */
const READY = 0;

export async function importRepositories(context: ImportContext, oldDirectory: string): Promise<void> {
  const { old, target } = context;
  const present = target.database.all<{ id: number; name: string }>(
    `select id, owner_name || '/' || name as name from repository`,
  );
  const other = present.find(({ id, name }) => name !== context.fullName(id));
  if (other !== undefined)
    throw new Error(`Gitea has the repository ${other.name} already, so the old ones cannot keep their ids`);
  // Gitea counts ids upwards, so only this order lets each repository get its old id.
  for (const repository of old.repositories.toSorted((a, b) => a.id - b.id)) {
    const fullName = context.fullName(repository.id);
    await ensureRepository(context, repository, join(oldDirectory, `${repository.id}.git`));
    await target.api.send('PATCH', `/repos/${fullName}`, {
      description: repository.description,
      private: repository.isPrivate,
      default_branch: repository.defaultBranch,
      ...(repository.hasIssues ? {} : { has_issues: false }),
    });
    for (const { userId, permission } of repository.collaborators) {
      const path = `/repos/${fullName}/collaborators/${context.login(userId)}`;
      await context.unlessRejected(`a collaborator of ${fullName}`, () =>
        target.api.send('PUT', path, { permission }),
      );
    }
  }
  await importProtections(context);
  await importWebhooks(context);
}

async function ensureRepository(
  context: ImportContext,
  repository: OldRepository,
  source: string,
): Promise<void> {
  const { api, database } = context.target;
  const { id, name, description, isEmpty, defaultBranch } = repository;
  const fullName = context.fullName(id);
  const [known] = database.all<{ status: number }>('select status from repository where id = ?', id);
  if (known?.status === READY) return;
  if (known !== undefined) await api.send('DELETE', `/repos/${fullName}`);
  database.setLastId('repository', id - 1);
  if (context.old.version === 1 || isEmpty) {
    // Version 1 stored no files. Its repositories get a first commit, so that they are not empty here either.
    const content = { auto_init: !isEmpty, readme: 'Default', default_branch: defaultBranch };
    await api.send('POST', `/admin/users/${context.login(repository.ownerId)}/repos`, {
      name,
      description,
      ...content,
    });
  } else {
    // A push would make Gitea act on "closes #1" in old commit messages, and it rejects `refs/pull`.
    await copyGitData(context, source, `${fullName.toLowerCase()}.git`, defaultBranch);
    await api.send('POST', `/admin/unadopted/${fullName}`);
  }
  if (!database.has('repository', id)) throw new Error(`Gitea did not give ${fullName} the id ${id}`);
}

/** Leaves the old configuration and hooks behind: they belong to the old server. */
async function copyGitData(
  { target }: ImportContext,
  source: string,
  path: string,
  defaultBranch: string,
): Promise<void> {
  if (!existsSync(join(source, 'objects'))) throw new Error(`the git repository ${source} is missing`);
  const folder = join(target.repositoriesDirectory, path);
  await rm(folder, { recursive: true, force: true });
  await mkdir(join(folder, 'refs'), { recursive: true });
  for (const part of ['objects', 'refs', 'packed-refs'])
    if (existsSync(join(source, part))) await cp(join(source, part), join(folder, part), { recursive: true });
  await writeFile(join(folder, 'HEAD'), `ref: refs/heads/${defaultBranch}\n`);
  await writeFile(join(folder, 'config'), '[core]\n\trepositoryformatversion = 0\n\tbare = true\n');
  if (process.getuid?.() !== 0) return;
  // Gitea never runs as root.
  const { uid, gid } = await stat(target.databaseFile);
  const files = (await readdir(folder, { recursive: true })).map((file) => join(folder, file));
  for (const file of [target.repositoriesDirectory, dirname(folder), folder, ...files])
    await lchown(file, uid, gid);
}

async function importProtections(context: ImportContext): Promise<void> {
  const { api } = context.target;
  for (const protection of context.old.protections) {
    const fullName = context.fullName(protection.repositoryId);
    const path = `/repos/${fullName}/branch_protections`;
    const known = await api.send<{ rule_name: string }[]>('GET', path);
    if (known.some(({ rule_name }) => rule_name === protection.rule)) continue;
    await context.unlessRejected(`the protection of ${protection.rule} in ${fullName}`, () =>
      api.send('POST', path, {
        rule_name: protection.rule,
        priority: protection.priority,
        enable_push: protection.canPush,
        required_approvals: protection.requiredApprovals,
        block_on_rejected_reviews: protection.isBlockedByRejection,
        block_on_official_review_requests: protection.isBlockedByRequests,
        block_on_outdated_branch: protection.isBlockedWhenOutdated,
        enable_status_check: protection.hasStatusCheck,
        status_check_contexts: protection.statusContexts,
        ignore_stale_approvals: protection.ignoresStaleApprovals,
        dismiss_stale_approvals: protection.dismissesStaleApprovals,
      }),
    );
  }
}

async function importWebhooks(context: ImportContext): Promise<void> {
  const { api, database } = context.target;
  for (const hook of context.old.hooks.toSorted((a, b) => a.id - b.id)) {
    if (database.has('webhook', hook.id)) continue;
    const owner =
      hook.repositoryId === 0
        ? `/orgs/${context.login(hook.organizationId)}`
        : `/repos/${context.fullName(hook.repositoryId)}`;
    database.setLastId('webhook', hook.id - 1);
    await context.unlessRejected(`the webhook ${hook.id}`, () =>
      api.send('POST', `${owner}/hooks`, {
        type: 'gitea',
        config: { url: hook.url, content_type: hook.contentType, secret: hook.secret },
        events: hook.events,
        active: hook.isActive,
        branch_filter: hook.branchFilter,
        authorization_header: hook.authorizationHeader,
      }),
    );
  }
}
