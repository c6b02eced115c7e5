import { existsSync, readFileSync, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { assert } from '@whoosh/stdx';
import { UserRepository } from '../../main-workflow/user-repository.ts';
import { startWorkingWhoosh } from '../systems/working-whoosh.ts';
import { FILES, pushHistory } from './generated-history.ts';
import { median, percentile, type Row, scaled, withCommas } from '../row.ts';

const COMMITS = scaled(20_000, 3);
const FILE_COUNT = scaled(FILES, 20);
const LATER_TASKS = scaled(5);
const FACTOR_MAX = 1.5;
const EXTRA_MS_MAX = 3_000;

export const largeRepository: Row = {
  name: 'M12',
  subject: 'tasks',
  method: `A generated repository has ${withCommas(COMMITS)} commits, ${withCommas(FILE_COUNT)} files and an install step. ${LATER_TASKS} tasks follow the first one, in the process runtime.`,
  async measure() {
    await using whoosh = await startWorkingWhoosh();
    const [installs, started] = [join(whoosh.directory, 'installs'), join(whoosh.directory, 'started')];
    await writeFile(installs, '');
    const rules = { install: { run: `printf x >> '${installs}'; echo 1 > installed`, key: ['lock'] } };
    const repository = await UserRepository.create(whoosh, 'large', {
      '.whoosh.yaml': JSON.stringify(rules),
      '.gitignore': 'installed\n',
      lock: '1\n',
    });
    await pushHistory(repository.clone, COMMITS, FILE_COUNT);
    await repository.watch();
    const mib = async (path: string, ...options: string[]) =>
      Math.round(Number.parseInt(await repository.sh(`du -sk ${options.join(' ')} '${path}'`), 10) / 1_024);
    const clone = async (options: string) => {
      await repository.sh('rm -rf ../other');
      const startedMs = performance.now();
      await repository.sh(`git clone -q ${options} ${repository.url} ../other`);
      return performance.now() - startedMs;
    };
    const task = async (name: string) => {
      const startedMs = Date.now();
      await repository.pullOf(
        await repository.order(`pwd > '${started}'; test -e installed; echo 1 > ${name}`),
      );
      assert(existsSync(started), 'the agent has run');
      return {
        ms: statSync(started).mtimeMs - startedMs,
        mib: await mib(dirname(readFileSync(started, 'utf8').trim())),
      };
    };
    const first = await task('first');
    const [later, shallow] = [[], []] as [Awaited<ReturnType<typeof task>>[], number[]];
    for (let index = 0; index < LATER_TASKS; index += 1) {
      later.push(await task(`later-${index}`));
      shallow.push(await clone('--depth 1'));
    }
    const tree = await mib('../other', '--exclude=.git');
    const full = { full_clone_ms: Math.round(await clone('')), full_clone_mib: await mib('../other') };
    const figures = {
      first_task_ms: Math.round(first.ms),
      n: LATER_TASKS,
      p50_ms: percentile(
        later.map(({ ms }) => ms),
        0.5,
      ),
      max_ms: percentile(
        later.map(({ ms }) => ms),
        1,
      ),
      task_mib: Math.max(...later.map((one) => one.mib)),
      installs: statSync(installs).size,
    };
    const shallowMs = median(shallow);
    return {
      lines: [
        {
          what: 'large repository: label → agent starts, median',
          figure: figures.p50_ms,
          unit: 'ms',
          baseline: { what: 'shallow clone', figure: shallowMs },
          aim: {
            words: `at most ${FACTOR_MAX} × the baseline + ${EXTRA_MS_MAX / 1_000} s`,
            isMet: figures.p50_ms <= FACTOR_MAX * shallowMs + EXTRA_MS_MAX,
          },
        },
        {
          what: 'large repository: disk space of a task',
          figure: figures.task_mib,
          unit: 'MiB',
          baseline: { what: 'working tree', figure: tree },
          aim: { ratioMax: FACTOR_MAX },
        },
        { what: 'large repository: installs for all tasks', figure: figures.installs, aim: { max: 1 } },
      ],
      figures,
      baseline: { shallow_p50_ms: shallowMs, tree_mib: tree, ...full },
    };
  },
};
