/** What the scenes of upkeep share. Each has a repository of its own in one WHOOSH, whose services can be killed at any time. */
import { type upkeep } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { UserRepository } from '../main-workflow/user-repository.ts';

export const WAIT = { timeoutMs: 400_000, everyMs: 500 };
export const ABS_FILES = {
  'abs.mjs': 'export const abs = Math.abs;\n',
  'abs.test.mjs': `import assert from 'node:assert';\nimport test from 'node:test';\nimport { abs } from './abs.mjs';\ntest('drops the sign', () => {\n  assert.equal(abs(-1), 1);\n});\n`,
};

export class Scene {
  readonly whoosh: RunningWhoosh;
  readonly repository: UserRepository;

  private constructor(whoosh: RunningWhoosh, repository: UserRepository) {
    this.whoosh = whoosh;
    this.repository = repository;
  }

  /** Resolves when its source watches. */
  static async open(
    whoosh: RunningWhoosh,
    name: string,
    files: Record<string, string>,
    script = '',
  ): Promise<Scene> {
    const scene = new Scene(whoosh, await (await UserRepository.create(whoosh, name, files, script)).watch());
    await scene.untilRow(
      `upkeep_sources where (memory ?| '{oldCommit,issue}' or memory ->> 'pulls' = 'listed')`,
    );
    return scene;
  }

  /** @param rows a table and a condition */
  async count(rows: string): Promise<number> {
    const query = `select from ${rows} and repository_id = (select id from repositories where full_name = $1)`;
    return (await this.whoosh.database.query(query, [this.repository.fullName])).rowCount ?? 0;
  }

  async untilRow(rows: string, everyMs = WAIT.everyMs): Promise<void> {
    await until(async () => (await this.count(rows)) > 0, { ...WAIT, everyMs, describe: rows });
  }

  untilRun(isWanted: (run: upkeep.RunView) => unknown): Promise<upkeep.RunView> {
    let source: upkeep.SourceView | undefined;
    const read = async () => {
      const { items } = await this.whoosh.rest.get<upkeep.Overview>('/api/v1/upkeep');
      source = items.find((each) => each.repository === this.repository.fullName);
      return source?.last_run != null && Boolean(isWanted(source.last_run)) && source.last_run;
    };
    return until(read, {
      ...WAIT,
      everyMs: 1_000,
      describe: () => `${String(isWanted)} for ${JSON.stringify(source)}`,
    });
  }

  async merge(number: number): Promise<void> {
    await until(
      () => this.repository.api('POST', `/pulls/${number}/merge`, { Do: 'merge' }).then(() => true),
      WAIT,
    );
  }

  async titles(): Promise<string[]> {
    const all = await this.repository.api<{ title: string }[]>('GET', '/issues?state=all');
    return all.map(({ title }) => title).toReversed();
  }
}
