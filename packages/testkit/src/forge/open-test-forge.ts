import { type Forge } from '@whoosh/forge';
import { openGitea } from '@whoosh/forge/gitea';
import { MemoryForge } from '@whoosh/forge/memory';
import { openTestGitea, type TestGitea } from '../gitea/open-test-gitea.ts';
import { quietLog } from '../quiet-log.ts';
import { MemoryPerson, type Person } from './memory-person.ts';

/** The option of a test that needs the real Gitea: its pages, its HTTP, forks, Actions, or a main path. */
export const ON_GITEA = { tags: ['gitea'] };

/** The scopes that the manual asks for. */
const SCOPES = ['write:issue', 'write:repository', 'read:organization', 'read:user'];

/** The in-memory forge or a real Gitea. At first, it has only the administrator `operator`. */
export interface TestForge
  extends AsyncDisposable, Pick<TestGitea, 'createOrganization' | 'createRepository'> {
  /** Undefined for the in-memory forge. */
  readonly gitea: TestGitea | undefined;
  readonly admin: Person;
  as(login: string): Person;
  createUser(login: string): Promise<Person>;
  /** What WHOOSH gets for this user. It reaches a Gitea at `url`, such as that of a proxy. */
  connect(login: string, url?: string): Promise<{ readonly forge: Forge; readonly token: string }>;
}

/** Whether a test with these options runs on the real Gitea. With `TEST_FORGE=gitea`, all do. */
export function usesGitea({ tags = [] }: { readonly tags?: readonly string[] | undefined }): boolean {
  const { TEST_FORGE: chosen = '' } = process.env;
  if (!['', 'memory', 'gitea'].includes(chosen)) throw new Error('TEST_FORGE is memory or gitea.');
  return chosen === 'gitea' || tags.includes('gitea');
}

export async function openTestForge(isGitea: boolean, clock: { now(): number }): Promise<TestForge> {
  if (!isGitea) return openMemory(new MemoryForge(clock));
  const gitea = await openTestGitea();
  return {
    ...gitea,
    gitea,
    async connect(login, baseUrl = gitea.url) {
      const token = await gitea.createToken(login, SCOPES);
      const connection = { current: { baseUrl, token: { reveal: () => token } } };
      return {
        token,
        forge: openGitea({ connection, retriesMax: 2, retryDelayMs: 20, debugUrls: false, log: quietLog() }),
      };
    },
  };
}

function openMemory(memory: MemoryForge): TestForge {
  const as = (login: string): Person => {
    // This creates the user.
    memory.as(login);
    return new MemoryPerson(memory, login);
  };
  return {
    gitea: undefined,
    admin: as('operator'),
    as,
    createUser: (login) => Promise.resolve(as(login)),
    createOrganization: () => Promise.resolve(),
    async createRepository(fullName, { private: isPrivate = false, empty: isEmpty = false } = {}) {
      if (isPrivate) throw new Error('The in-memory forge has no private repository.');
      const id = memory.createRepository(fullName, { isEmpty });
      memory.setRole(id, 'operator', 'admin');
      return { id };
    },
    connect: (login) =>
      Promise.resolve({ forge: memory.as(login), token: crypto.randomUUID().replaceAll('-', '') }),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}
