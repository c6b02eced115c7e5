import { existsSync, readFileSync, statSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { assert } from '@whoosh/stdx';
import { startWhoosh } from '../../main-workflow/running-whoosh.ts';
import { SCRIPT_AGENT, UserRepository } from '../../main-workflow/user-repository.ts';
import { FILES, pushHistory } from './generated-history.ts';
import { noteOf, percentile, type OldRow, scaled } from '../row.ts';

const COMMITS = 20_000;
const LATER_TASKS = 5;
const FACTOR_MAX = 1.5;
const EXTRA_MS_MAX = 3_000;

export const largeRepository: OldRow = {
  name: 'M12',
  what: `issue with its label opened → the agent starts, in a generated repository of ${COMMITS} commits and ${FILES} files with an install, in the process runtime; the disk space of the task while its agent works`,
  aim: `from the second task on: p50 ≤ ${FACTOR_MAX} × the shallow clone + 3 s, disk ≤ ${FACTOR_MAX} × the working tree, no further install`,
  baseline: '`git clone --depth 1` after each task; the working tree; one full clone',
  async measure() {
    await using whoosh = await startWhoosh({ env: SCRIPT_AGENT });
    const [installs, started] = [join(whoosh.directory, 'installs'), join(whoosh.directory, 'started')];
    await writeFile(installs, '');
    const rules = { install: { run: `printf x >> '${installs}'; echo 1 > installed`, key: ['lock'] } };
    const repository = await UserRepository.create(whoosh, 'large', {
      '.whoosh.yaml': JSON.stringify(rules),
      '.gitignore': 'installed\n',
      lock: '1\n',
    });
    await pushHistory(repository.clone, scaled(COMMITS));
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
    const shallowMs = percentile(shallow, 0.5);
    return {
      figures,
      baseline: { shallow_p50_ms: shallowMs, tree_mib: tree, ...full },
      met:
        figures.p50_ms <= FACTOR_MAX * shallowMs + EXTRA_MS_MAX &&
        figures.task_mib <= FACTOR_MAX * tree &&
        figures.installs === 1,
      ...noteOf(),
    };
  },
};
