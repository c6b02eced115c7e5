import { lookup } from 'node:dns/promises';
import { type organisations, type taskDetails, type tasks } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { UserRepository } from '../../main-workflow/user-repository.ts';
import { baselineOf, HAS_RELEASE, startRelease } from '../release.ts';
import { IS_SHORT, type Line, type Measured, type Row, secondsOf } from '../row.ts';
import { type StartedCommand } from '../systems/start-command.ts';
import { IN_SANDBOX, startWorkingWhoosh } from '../systems/working-whoosh.ts';
import { cargoProject } from './cargo-project.ts';
import { goService } from './go-service.ts';
import { mavenProject } from './maven-project.ts';
import { plainProject } from './plain-project.ts';
import { pnpmMonorepo } from './pnpm-monorepo.ts';
import { fixScript, type Project, setFee, TOOLS } from './project.ts';
import { describeTimeline } from './timeline.ts';

const RELEASE = '070a2473';
const WAIT = { timeoutMs: 900_000, everyMs: 250 };
const MERGE_WAIT = { timeoutMs: 60_000, everyMs: 250 };
/** The proof runs a new test this often with the fix, and as often without it. The suite is the first run with the fix. */
const RUNS_OF_A_PROOF = 3;
const BY_HAND = { factor: 1.5, plusSeconds: 10 };
const WITH_TOOLS = `PATH="$PWD/${TOOLS}/bin:$PATH"`;
const REGISTRIES = ['proxy.golang.org', 'index.crates.io', 'repo.maven.apache.org', 'registry.npmjs.org'];

const METHOD = `The agent is a shell script that fixes a bug, adds a test and runs the suite once, in the sandbox, without a \`.whoosh.yaml\` or a reviewer. The first fix follows the run of the checks that \`repos add\` starts, and the second one gets its label as soon as the first is merged. Both must be proven. By hand, the same runs follow each other in a warm checkout: the suite twice with the fix, for the agent and the checks, then the new test alone ${RUNS_OF_A_PROOF - 1} times with the fix and ${RUNS_OF_A_PROOF} times without it.`;

interface Fixes {
  readonly repository: UserRepository;
  /** From adding the repository until the first fix is ready. */
  readonly first: number;
  readonly second: number;
  /** The parts of the two times. */
  readonly parts: Readonly<Record<string, number>>;
}

/** On a machine with a package cache, the registries have internal addresses, which the sandbox refuses by default. */
async function sandboxWithRegistries(): Promise<Record<string, string>> {
  const found = await Promise.all(REGISTRIES.map((host) => lookup(host, { all: true, family: 4 })));
  const networks = new Set(found.flat().map(({ address }) => `${address}/32`));
  return { ...IN_SANDBOX, WHOOSH_AGENT_EGRESS_NETWORKS: [...networks].join(',') };
}

/** Does the rest of `whoosh repos add`, and waits for the run of the checks that it starts. */
async function runFirstChecks({ rest, database }: StartedCommand, { id }: UserRepository): Promise<void> {
  const path = `/api/v1/repositories/${id}/introduction`;
  if (!(await rest.post<organisations.Introduction>(path, {})).is_trial_queued) return;
  const ended = `select from environment_runs where repository_id = $1 and status not in ('waiting', 'running')`;
  await until(async () => (await database.query(ended, [id])).rowCount !== 0, WAIT);
}

async function fix(whoosh: StartedCommand, repository: UserRepository, project: Project, fee: number) {
  const startedMs = Date.now();
  const issue = await repository.order(fixScript(project, fee), `Fix the wrong fee ${fee}`);
  const pull = await repository.pullOf(issue, WAIT.timeoutMs);
  const seconds = Math.round((Date.now() - startedMs) / 100) / 10;
  const { items } = await whoosh.rest.get<{ items: tasks.TaskView[] }>(
    `/api/v1/tasks?number=${issue}&limit=200`,
  );
  const task = items.find((found) => found.repository === repository.fullName);
  const read = () => whoosh.rest.get<taskDetails.TaskDetails>(`/api/v1/tasks/${task?.id}/details`);
  const details = await read();
  if (process.env['BENCH_TIMELINE'] === 'true')
    console.error(
      `Fix ${fee} was ready after ${seconds} s:\n${await describeTimeline(whoosh, details, startedMs)}`,
    );
  if (pull.draft || details.evidence.proof?.verdict !== 'proven')
    throw new Error(`#${pull.number} is not ready with proof:\n${pull.body}`);
  const merge = async () => {
    // Gitea refuses the merge while it still looks for conflicts.
    await until(
      () => repository.api('POST', `/pulls/${pull.number}/merge`, { Do: 'merge' }).then(() => true),
      MERGE_WAIT,
    );
    await until(async () => (await read()).timeline.some(({ kind }) => kind === 'merged'), MERGE_WAIT);
  };
  return { seconds, times: details.times, merge };
}

async function fixTwice(whoosh: StartedCommand, project: Project, isRelease = false): Promise<Fixes> {
  const prepare = `${WITH_TOOLS}\n${project.prepare ?? ''}`;
  const name = project.title.toLowerCase().replaceAll(' ', '-');
  const repository = await (await UserRepository.create(whoosh, name, project.files, prepare)).watch();
  // The release runs no checks when a repository is added.
  const checks = isRelease ? 0 : await secondsOf(() => runFirstChecks(whoosh, repository));
  const first = await fix(whoosh, repository, project, 1);
  await first.merge();
  const second = await fix(whoosh, repository, project, 2);
  const phases = Object.entries(second.times ?? {}).map(([phase, ms]) => [`second_${phase}`, ms] as const);
  return {
    repository,
    first: checks + first.seconds,
    second: second.seconds,
    parts: {
      first_checks_s: checks,
      first_s: first.seconds,
      second_s: second.seconds,
      ...Object.fromEntries(phases),
    },
  };
}

async function secondsByHand(repository: UserRepository, project: Project): Promise<number> {
  const sh = (...lines: readonly string[]) => repository.sh([WITH_TOOLS, ...lines].join('\n'));
  const { build = '', suite } = project;
  const repeat = (count: number, line: string) => Array.from({ length: count }, () => line);
  await sh('git pull -q origin main', build, suite);
  return await secondsOf(() =>
    sh(
      fixScript(project, 2),
      build,
      suite,
      ...repeat(RUNS_OF_A_PROOF - 1, project.only(2)),
      setFee(project, 2, 0),
      build,
      ...repeat(
        RUNS_OF_A_PROOF,
        `if ${project.only(2)}; then echo 'The test passes without the fix.' >&2; exit 1; fi`,
      ),
    ),
  );
}

async function measureCheckout(project: Project): Promise<Fixes & { readonly byHand: number }> {
  await using whoosh = await startWorkingWhoosh(IS_SHORT ? {} : await sandboxWithRegistries());
  const fixes = await fixTwice(whoosh, project);
  return { ...fixes, byHand: await secondsByHand(fixes.repository, project) };
}

async function measureRelease(project: Project): Promise<Fixes> {
  await using release = await startRelease(RELEASE, await sandboxWithRegistries());
  return await fixTwice(release, project, true);
}

async function measure(project: Project, hasRelease: boolean): Promise<Measured> {
  const { first, second, parts, byHand } = await measureCheckout(project);
  const release = hasRelease ? await measureRelease(project) : undefined;
  const { factor, plusSeconds } = BY_HAND;
  const secondFix = {
    what: `${project.title}: label → ready, second fix with proof`,
    figure: second,
    unit: 's',
  };
  const beside = (figure: number) => ({ baseline: { what: baselineOf(RELEASE), figure } });
  const lines: Line[] = [
    {
      ...secondFix,
      baseline: { what: 'the same runs by hand', figure: byHand },
      aim: {
        words: `at most ${factor} × the baseline + ${plusSeconds} s`,
        isMet: second <= factor * byHand + plusSeconds,
      },
    },
    ...(release ? [{ ...secondFix, ...beside(release.second), aim: { ratioMax: 0.15 } }] : []),
    {
      what: `${project.title}: repository added → first fix ready`,
      figure: first,
      unit: 's',
      ...(release && beside(release.first)),
    },
  ];
  return { lines, figures: parts, baseline: { by_hand_s: byHand, ...release?.parts } };
}

function buildRow(name: string, real: Project, method: string, hasRelease = false): Row {
  const project = IS_SHORT ? plainProject : real;
  return {
    name,
    subject: 'builds',
    method: `${project.description} ${method}`,
    measure: () => measure(project, hasRelease && HAS_RELEASE),
  };
}

export const goBuild: Row = buildRow('M19', goService, `${METHOD} The release has the sandbox too.`, true);
export const otherBuilds: readonly Row[] = [
  buildRow('M20', cargoProject, 'The rest is as in M19.', true),
  buildRow('M21', mavenProject, 'The rest is as in M19.'),
  buildRow('M22', pnpmMonorepo, 'The rest is as in M19.'),
];
