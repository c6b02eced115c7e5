/** Fills Gitea and the database of a running WHOOSH. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { briefs, tasks } from '@whoosh/contracts';
import { GiteaPerson, until } from '@whoosh/testkit';
import { type WhooshClients } from '../../main-workflow/running-whoosh.ts';
import { scaled } from '../row.ts';
import { type TeamGitea } from '../systems/team-gitea.ts';
import {
  BRANCH,
  type GeneratedRepository,
  ISSUE,
  storeFinishedTasks,
  storeRepositories,
} from '@whoosh/testkit/size';

const OWNER = 'acme';
const TEMPLATE = 'template';
/** The monitor creates each of these labels in a repository that lacks it. */
const LABELS = [
  'bug',
  'duplicate',
  'enhancement',
  'help wanted',
  'invalid',
  'question',
  'wontfix',
  tasks.WORK_LABEL,
  tasks.BRIEF_LABEL,
  briefs.PROJECT_BRANCH_LABEL,
].map((name) => ({ name, color: '#cccccc' }));
const AT_ONCE = 3;
const WAIT = { timeoutMs: scaled(400_000, 45_000), everyMs: 500 };

export interface Size {
  readonly repositories: number;
  readonly pulls: number;
  readonly tasks: number;
}

/**
 * A repository with a pull request is a copy on Gitea's disk, and the others are empty. The monitor scans each one, and opens each pull
 * request itself. Finished tasks are only in the database.
 */
export class GrowingInstallation {
  readonly #whoosh: WhooshClients;
  readonly #folder: string;
  readonly #admin: GiteaPerson;
  #size: Size = { repositories: 0, pulls: 0, tasks: 0 };
  #template: Promise<{ head: string; label: number }> | undefined;

  constructor(whoosh: WhooshClients, { url, botToken, repositoriesDirectory }: TeamGitea) {
    this.#whoosh = whoosh;
    this.#folder = join(repositoriesDirectory, OWNER);
    this.#admin = new GiteaPerson(url, { authorization: `token ${botToken}` });
  }

  async growTo(size: Size): Promise<void> {
    const { database, rest } = this.#whoosh;
    const before = this.#size;
    this.#size = size;
    const added = Array.from({ length: size.repositories - before.repositories }, (_, index) => ({
      name: `generated-${before.repositories + index}`,
      hasPull: index < size.pulls - before.pulls,
    }));
    const createNext = async (): Promise<void> => {
      for (let next = added.shift(); next !== undefined; next = added.shift()) {
        await storeRepositories(database, [await this.#create(next.name, next.hasPull)]);
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, createNext));
    const count = async (rows: string) => (await database.query(`select from ${rows}`)).rowCount ?? 0;
    const unscanned = 'select id from repositories where last_sweep_at is null limit 1';
    // Rows from SQL wake nobody.
    for (const { id } of (await database.query<{ id: string }>(unscanned)).rows)
      await rest.post(`/api/v1/repositories/${id}/sync`, {});
    await until(async () => (await count(`(${unscanned}) one`)) === 0, { ...WAIT, describe: 'all scans' });
    const areOpen = async () =>
      (await count(`task_attempts where pull_request_state = 'open' and branch = '${BRANCH}'`)) >= size.pulls;
    await until(areOpen, { ...WAIT, describe: `${size.pulls} pull requests are ready` });
    await storeFinishedTasks(database, size.tasks - before.tasks);
  }

  async #create(name: string, hasPull: boolean): Promise<GeneratedRepository> {
    const { head, label } = await (this.#template ??= this.#createTemplate());
    const fullName = `${OWNER}/${name}`;
    if (!hasPull) {
      const { id } = await this.#admin.send<{ id: number }>('POST', `/orgs/${OWNER}/repos`, { name });
      return { giteaId: id, fullName };
    }
    const [from, to] = [join(this.#folder, `${TEMPLATE}.git`), join(this.#folder, `${name}.git`)];
    await promisify(execFile)('cp', ['-Rp', from, to]);
    await this.#admin.send('POST', `/admin/unadopted/${fullName}`);
    const { repository } = await this.#whoosh.gitea.send<{ repository: { id: number } }>(
      'POST',
      `/repos/${fullName}/issues`,
      { ...ISSUE, labels: [label] },
    );
    return { giteaId: repository.id, fullName, head };
  }

  /** With labels of the organization, no repository needs its own. */
  async #createTemplate(): Promise<{ head: string; label: number }> {
    const ids = new Map<string, number>();
    for (const label of LABELS)
      ids.set(
        label.name,
        (await this.#admin.send<{ id: number }>('POST', `/orgs/${OWNER}/labels`, label)).id,
      );
    await this.#admin.send('POST', `/orgs/${OWNER}/repos`, {
      name: TEMPLATE,
      auto_init: true,
      default_branch: 'main',
    });
    const { commit } = await this.#admin.send<{ commit: { sha: string } }>(
      'POST',
      `/repos/${OWNER}/${TEMPLATE}/contents/total.txt`,
      { content: btoa('0\n'), new_branch: BRANCH },
    );
    return { head: commit.sha, label: ids.get('bzzz-task') ?? 0 };
  }
}
