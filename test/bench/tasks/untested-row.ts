import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@whoosh/testkit';
import { UserRepository } from '../../main-workflow/user-repository.ts';
import { plainProject } from '../builds/plain-project.ts';
import { fixScript } from '../builds/project.ts';
import { median, type Measured, type Row, scaled, secondsOf } from '../row.ts';
import { IN_SANDBOX, startWorkingWhoosh, type WorkingWhoosh } from '../systems/working-whoosh.ts';

const PAIRS = 7;
/** Without a pause, only the fixes with the search would begin while the task before them still ends. */
const PAUSE_MS = 5_000;
const WAIT = { timeoutMs: 120_000, everyMs: 100 };
const UNTESTED = ['cart.js', 'vat.js'];

async function openRepository(whoosh: WorkingWhoosh, mode: string): Promise<UserRepository> {
  const files = {
    ...plainProject.files,
    ...Object.fromEntries(UNTESTED.map((path) => [path, 'export const LIMIT = 0;\n'])),
    '.whoosh.yaml': `untested_changes: ${mode}\n`,
  };
  return await (await UserRepository.create(whoosh, `untested-${mode}`, files)).watch();
}

/** Each fix has other files, so that none reuses the results of another. */
async function fix(repository: UserRepository, count: number, isSearched: boolean) {
  const script = `sed -i s/0/${count}/ ${UNTESTED.join(' ')}\n${fixScript(plainProject, 1)}`;
  const readPulls = () => repository.api<{ draft: boolean; body: string }[]>('GET', '/pulls?limit=1');
  await sleep(PAUSE_MS);
  const startedMs = performance.now();
  const issue = await repository.order(script, `Fix the wrong fee ${count}`);
  const untilReady = (text = '') =>
    until(
      async () =>
        (await readPulls()).some(
          ({ draft, body }) => !draft && body.includes(`closes #${issue}`) && body.includes(text),
        ),
      WAIT,
    );
  await untilReady();
  const ready = (performance.now() - startedMs) / 1_000;
  return { ready, row: isSearched ? await secondsOf(() => untilReady('2 of 3 changes are untested')) : 0 };
}

async function measure(): Promise<Measured> {
  await using whoosh = await startWorkingWhoosh(IN_SANDBOX);
  const [without, searched] = [await openRepository(whoosh, 'off'), await openRepository(whoosh, 'show')];
  const pairs = [];
  for (let count = 1; count <= scaled(PAIRS); count += 1)
    pairs.push({ off: await fix(without, count, false), show: await fix(searched, count, true) });
  const off = median(pairs.map((pair) => pair.off.ready));
  const show = median(pairs.map((pair) => pair.show.ready));
  const row = median(pairs.map((pair) => pair.show.row));
  return {
    lines: [
      {
        what: 'label → ready with the search for untested changes, median',
        figure: show,
        unit: 's',
        baseline: { what: 'without it', figure: off },
        aim: { ratioMax: 1.05 },
      },
      { what: 'ready → untested changes shown, median', figure: row, unit: 's' },
    ],
    figures: { ready_s: show, row_s: row },
    baseline: { ready_s: off },
  };
}

export const untestedSearch: Row = {
  name: 'M23',
  subject: 'tasks',
  method: `A script changes three places and tests one, in the sandbox and without a reviewer. ${PAIRS} fixes with \`show\` and ${PAIRS} with \`off\` take turns, each after a pause.`,
  measure,
};
