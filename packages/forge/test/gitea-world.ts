import {
  type GiteaProxy,
  type Interceptor,
  openTestGitea,
  quietLog,
  startGiteaProxy,
  type TestGitea,
} from '@whoosh/testkit';
import { openGitea } from '../src/gitea/index.ts';
import { type Connection, type Forge } from '../src/index.ts';
import { type World } from './conformance.ts';

export interface GiteaWorld extends World {
  readonly gitea: TestGitea;
  readonly proxy: GiteaProxy;
}

/** The scopes that the README asks for. */
const SCOPES = ['write:issue', 'write:repository', 'read:user', 'read:organization'];

export function connectionTo(baseUrl: string, token: string): Connection {
  return { baseUrl, token: { reveal: () => token } };
}

export function openAdapter(connection: { readonly current: Connection | undefined }): Forge {
  return openGitea({ connection, retriesMax: 0, retryDelayMs: 1, debugUrls: false, log: quietLog() });
}

/** The adapter reaches a real Gitea through a proxy, which plays another version when it has a profile. */
export async function openGiteaWorld(
  profile: readonly Interceptor[] = [],
  { hasOwnServer = false, isQuick = true } = {},
): Promise<GiteaWorld> {
  await using resources = new AsyncDisposableStack();
  const gitea = resources.use(await openTestGitea(hasOwnServer ? {} : undefined, { isQuick }));
  const proxy = resources.use(await startGiteaProxy(gitea.url));
  for (const difference of profile) proxy.intercept(difference);
  const connections = new Map<string, Connection>();
  for (const login of ['dev', 'bot', 'reader']) {
    await gitea.createUser(login);
    connections.set(login, connectionTo(proxy.url, await gitea.createToken(login, SCOPES)));
  }
  const { admin } = gitea;
  const name = async (id: number) =>
    (await admin.send<{ full_name: string }>('GET', `/repositories/${id}`)).full_name;
  const kept = resources.move();
  return {
    gitea,
    proxy,
    as: (login) => openAdapter({ current: connections.get(login) }),
    createRepository: async (fullName, { isEmpty: empty = false } = {}) =>
      (await gitea.createRepository(fullName, { empty })).id,
    async editRepository(id, { fullName, isArchived, hasIssues, hasPullRequests }) {
      const change = {
        name: fullName?.split('/')[1],
        archived: isArchived,
        has_issues: hasIssues,
        has_pull_requests: hasPullRequests,
      };
      await admin.editRepository(await name(id), change);
    },
    setRole: async (id, login, role) => admin.addCollaborator(await name(id), login, role),
    setCheck: async (id, commit, check, state) => admin.setStatus(await name(id), commit, check, state),
    protect: async (id, rule, { canPush, requiredChecks, needsSignatures = false }) =>
      admin.protect(await name(id), rule, {
        enable_push: canPush,
        require_signed_commits: needsSignatures,
        enable_status_check: requiredChecks.length > 0,
        status_check_contexts: requiredChecks,
      }),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

/** False when `GITEA_BIN` names a newer server. */
export async function isPinnedGitea({ gitea }: GiteaWorld): Promise<boolean> {
  return (await gitea.admin.send<{ version: string }>('GET', '/version')).version.startsWith('1.25.');
}
