/** A private repository of the developer, with a clone in which a test works as a person would. */
import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { type repositories, type tasks } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { WITHOUT_ACTIONS } from './gitea.ts';
import { type WhooshClients } from './running-whoosh.ts';

export type WhooshWithFolder = Pick<WhooshClients, 'rest' | 'gitea'> & { readonly directory: string };

const BOT = 'operator';
const WAIT_MS = 220_000;

/** For `startWhoosh`, in tests that are not about the reviewer. Its round costs half as much as the task. */
export const WITHOUT_REVIEWER = { WHOOSH_COMPOSER_MAX_TEAM_SIZE: '1' };

/** For `startWhoosh`: each task is done by one agent, which runs the script in its issue. */
export const SCRIPT_AGENT = {
  DEV_AGENTS: '0',
  DEV_PULSES: '1',
  ...WITHOUT_REVIEWER,
  WHOOSH_AGENT_COMMAND: `'${join(import.meta.dirname, 'script-agent.sh')}' {prompt_file}`,
};

/** The agents that three files need at once. */
const SHARED_AGENTS_MAX = 12;

/** For `shareWhoosh`: the same settings, with enough agents that no test waits for those of another one. */
export function sharedAgent({ WHOOSH_AGENT_COMMAND: command, ...others }: Record<string, string>) {
  const agents = [{ id: 'script', command, agents_max: SHARED_AGENTS_MAX }];
  return { ...others, WHOOSH_AGENT: 'script', WHOOSH_AGENTS: JSON.stringify({ agents }) };
}

/** For `shareWhoosh`. */
export const FOR_TASKS = { env: sharedAgent(SCRIPT_AGENT), hasMachineNode: true };

export class UserRepository {
  readonly fullName: string;
  readonly url: string;
  readonly clone: string;
  readonly #whoosh: WhooshWithFolder;
  #id = '';

  private constructor(whoosh: WhooshWithFolder, name: string) {
    this.#whoosh = whoosh;
    this.fullName = `dev/${name}`;
    this.url = whoosh.gitea.cloneUrl(this.fullName);
    this.clone = join(whoosh.directory, 'clones', name);
  }

  /** @param script runs before the first commit */
  static async create(
    whoosh: WhooshWithFolder,
    name: string,
    files: Readonly<Record<string, string>>,
    script = '',
  ): Promise<UserRepository> {
    const repository = new UserRepository(whoosh, name);
    await whoosh.gitea.send('POST', '/user/repos', { name, private: true, default_branch: 'main' });
    if (!Object.keys(files).some((path) => path.includes('/workflows/')))
      await repository.api('PATCH', '', WITHOUT_ACTIONS);
    await repository.api('PUT', `/collaborators/${BOT}`, { permission: 'admin' });
    await mkdir(repository.clone, { recursive: true });
    await repository.sh(`git init -qb main; git remote add origin ${repository.url}`);
    await repository.push(files, script);
    return repository;
  }

  /** Its id in WHOOSH, after `watch`. */
  get id(): string {
    return this.#id;
  }

  api<Data>(method: string, path: string, body?: object): Promise<Data> {
    return this.#whoosh.gitea.send<Data>(method, `/repos/${this.fullName}${path}`, body);
  }

  async sh(script: string): Promise<string> {
    const person = { NAME: 'dev', EMAIL: 'dev@example.com' };
    const identity = ['AUTHOR', 'COMMITTER'].flatMap((role) =>
      Object.entries(person).map(([key, value]) => [`GIT_${role}_${key}`, value]),
    );
    const env = { ...process.env, GIT_CONFIG_GLOBAL: '/dev/null', ...Object.fromEntries(identity) };
    return (await promisify(execFile)('sh', ['-ec', script], { cwd: this.clone, env })).stdout.trim();
  }

  async push(files: Readonly<Record<string, string>>, script = ''): Promise<void> {
    for (const [path, content] of Object.entries(files)) {
      await mkdir(dirname(join(this.clone, path)), { recursive: true });
      await writeFile(join(this.clone, path), content, { mode: content.startsWith('#!') ? 0o755 : 0o644 });
    }
    await this.sh(
      `${script}\ngit add -A; git commit -qm 'By a person' --allow-empty; git push -q --tags origin main`,
    );
  }

  /** Adds it to WHOOSH. */
  async watch(): Promise<this> {
    const { rest } = this.#whoosh;
    await until(async () => !(await this.api<{ empty: boolean }>('GET', '')).empty, {
      timeoutMs: WAIT_MS,
      everyMs: 200,
    });
    const add = () =>
      rest.send<repositories.RepositoryView>('POST', '/api/v1/repositories', { full_name: this.fullName });
    this.#id = (await until(async () => (await add()).data, { timeoutMs: WAIT_MS, everyMs: 500 })).id;
    const read = () => rest.get<repositories.RepositoryView>(`/api/v1/repositories/${this.#id}`);
    await until(async () => (await read()).sync_status === 'active', { timeoutMs: WAIT_MS, everyMs: 200 });
    return this;
  }

  /** Opens an issue with the label. */
  async order(script: string, title = 'Make a change'): Promise<number> {
    const issue = { title, body: `\`\`\`sh\n${script}\n\`\`\``, labels: ['bzzz-task'] };
    return (await this.#whoosh.gitea.open(this.fullName, issue)).number;
  }

  /** The pull request of an issue when WHOOSH has decided whether it is ready. Rejects when the round ends without one. */
  async pullOf(
    issue: number,
    timeoutMs = WAIT_MS,
  ): Promise<{
    readonly number: number;
    readonly draft: boolean;
    readonly body: string;
    readonly head: { readonly sha: string };
  }> {
    const { rest, gitea } = this.#whoosh;
    const ended = /Pull request #(\d+)\*\* is (?:ready|merged|a draft, because)/;
    const number = await until(
      async () => {
        const { items } = await rest.get<{ items: tasks.TaskView[] }>(
          `/api/v1/tasks?number=${issue}&limit=200`,
        );
        const result = items.find(({ repository }) => repository === this.fullName)?.result;
        if (result && !['done', 'approved'].includes(result.outcome))
          return new Error(`${result.outcome}: ${result.reason}`);
        return (await gitea.comments(this.fullName, issue))
          .map(({ body }) => ended.exec(body)?.[1])
          .find(Boolean);
      },
      { timeoutMs, everyMs: 500, describe: `the pull request for ${this.fullName}#${issue}` },
    );
    if (number instanceof Error) throw number;
    return await this.api('GET', `/pulls/${number}`);
  }
}
