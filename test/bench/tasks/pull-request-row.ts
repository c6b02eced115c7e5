import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@whoosh/testkit';
import { TASK } from '../../main-workflow/gitea.ts';
import {
  addRepository,
  deploymentsOf,
  REPOSITORY,
  taskOf,
  teamsOf,
} from '../../main-workflow/main-workflow.ts';
import { startWhoosh, type RunningWhoosh } from '../../main-workflow/running-whoosh.ts';
import { distribution, noteOf, percentile, type OldRow, scaled } from '../row.ts';

const ONE_AFTER_ANOTHER = 20;
const WAVES = 3;
/** The default maximum of agents with one profile. */
const AT_ONCE = 4;
const AIM_MS = 3_000;
const WAIT_MS_MAX = 60_000;

const run = promisify(execFile);

interface Pull {
  readonly number: number;
  readonly draft: boolean;
  readonly body: string;
}

/** Opens an issue with its label, and returns the milliseconds until its pull request is open, without the work of the agent. */
async function issueToPull(whoosh: RunningWhoosh, name: string): Promise<number> {
  const startedMs = performance.now();
  const { number } = await whoosh.gitea.open(REPOSITORY, { ...TASK, title: `${TASK.title} (${name})` });
  await until(
    async () =>
      (await whoosh.gitea.send<Pull[]>('GET', `/repos/${REPOSITORY}/pulls?state=open&limit=50`)).some(
        ({ body, draft }) => !draft && new RegExp(`closes #${number}\\b`).test(body),
      ),
    { timeoutMs: WAIT_MS_MAX, everyMs: 20, describe: `the pull request for #${number}` },
  );
  return performance.now() - startedMs - (await workingMs(whoosh, number));
}

/** How long the coding agent worked on its prompts, from the logs of its hosts. */
async function workingMs(whoosh: RunningWhoosh, number: number): Promise<number> {
  const task = await taskOf(whoosh, number);
  const [team] = task === undefined ? [] : await teamsOf(whoosh, task.id);
  const deployments = team === undefined ? [] : await deploymentsOf(whoosh, team.id);
  const first = deployments.find(({ slot }) => slot === 1);
  if (first === undefined) throw new Error(`#${number} has no deployment`);
  const log = join(whoosh.directory, 'agents', `${first.id}.${first.generation}.log`);
  const turns = await until(
    async () => {
      const found = [...(await readFile(log, 'utf8')).matchAll(/"duration_ms":(\d+)/g)];
      return found.length > 0 && found;
    },
    { describe: `the end of a turn in ${log}` },
  );
  return turns.reduce((sum, [, duration]) => sum + Number(duration), 0);
}

/** The same git commands and requests, without WHOOSH. */
async function directly(whoosh: RunningWhoosh, name: string): Promise<number> {
  const { gitea, tokens } = whoosh.run.file();
  const folder = await mkdtemp(join(tmpdir(), 'whoosh-direct-'));
  const git = (...args: string[]) =>
    run('git', ['-c', 'user.name=dev', '-c', 'user.email=dev@example.com', ...args], { cwd: folder });
  const url = `${gitea.replace('://', `://dev:${tokens.gitea}@`)}/${REPOSITORY}.git`;
  try {
    const startedMs = performance.now();
    const { number } = await whoosh.gitea.open(REPOSITORY, { ...TASK, title: name, labels: ['bug'] });
    const issue = `/repos/${REPOSITORY}/issues/${number}`;
    for (const path of [issue, `${issue}/timeline`, `/repos/${REPOSITORY}/assignees`]) {
      await whoosh.gitea.send('GET', path);
    }
    await whoosh.gitea.send('POST', `${issue}/comments`, { body: 'The work begins.' });
    await git('clone', '--quiet', url, '.');
    await git('switch', '--quiet', '--create', name);
    await writeFile(join(folder, `${name}.txt`), name);
    await git('add', '.');
    await git('commit', '--quiet', '--message', name);
    await git('fetch', '--quiet');
    await git('push', '--quiet', 'origin', name);
    const pull = { head: name, base: 'main', title: name, body: `closes #${number}` };
    const created = await whoosh.gitea.send<Pull>('POST', `/repos/${REPOSITORY}/pulls`, pull);
    await whoosh.gitea.send('GET', `/repos/${REPOSITORY}/pulls/${created.number}/files`);
    return performance.now() - startedMs;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Closes the pull requests, so that the list of open ones stays short. */
async function closePulls(whoosh: RunningWhoosh): Promise<void> {
  const open = await whoosh.gitea.send<Pull[]>('GET', `/repos/${REPOSITORY}/pulls?state=open&limit=50`);
  for (const { number } of open) {
    await whoosh.gitea.send('PATCH', `/repos/${REPOSITORY}/pulls/${number}`, { state: 'closed' });
  }
}

export const issueToPullRequest: OldRow = {
  name: 'M7',
  what: 'issue with its label opened → pull request open, without a reviewer and without the time in which the built-in agent worked on its prompt; one after another, and 4 at once',
  aim: 'p50 ≤ 3 s, one after another',
  baseline: 'the same git commands and requests, directly',
  async measure() {
    await using whoosh = await startWhoosh({ env: { DEV_AGENTS: '0', WHOOSH_COMPOSER_MAX_TEAM_SIZE: '1' } });
    await addRepository(whoosh);
    await issueToPull(whoosh, 'warm-up');
    const single: number[] = [];
    const direct: number[] = [];
    for (let index = 0; index < scaled(ONE_AFTER_ANOTHER); index += 1) {
      single.push(await issueToPull(whoosh, `single ${index}`));
      direct.push(await directly(whoosh, `direct-${index}`));
    }
    await closePulls(whoosh);
    const together: number[] = [];
    for (let wave = 0; wave < scaled(WAVES); wave += 1) {
      const names = Array.from({ length: AT_ONCE }, (_, index) => `wave ${wave}, ${index}`);
      together.push(...(await Promise.all(names.map((name) => issueToPull(whoosh, name)))));
    }
    const at_once = distribution(together);
    return {
      figures: {
        ...distribution(single),
        at_once_n: at_once['n'] ?? 0,
        at_once_p50_ms: at_once['p50_ms'] ?? 0,
        at_once_max_ms: at_once['max_ms'] ?? 0,
      },
      baseline: distribution(direct),
      met: percentile(single, 0.5) <= AIM_MS,
      ...noteOf(),
    };
  },
};
