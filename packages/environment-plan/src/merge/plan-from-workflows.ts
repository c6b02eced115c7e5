import { commandsOf, type Folder, listsDependencies } from '@whoosh/ecosystems';
import { pathList } from '@whoosh/stdx';
import { type RulesFile } from '@whoosh/repository-rules';
import {
  type Check,
  type EnvironmentPlan,
  type LeftOut,
  type RepositoryFiles,
  type StepSource,
} from '../plan/plan.ts';
import { joinIndependent, planProjects } from './plan-environment.ts';
import { planServices } from './plan-services.ts';
import { findProjects, type FoundProject } from '../facts/manifests/find-projects.ts';
import { RepositoryFolder } from '../repository/repository-folder.ts';
import { chooseJobs } from './jobs/choose-jobs.ts';
import { remainingProjects, testedPlaces } from './match-projects.ts';
import { type Texts, withoutMarks } from '../facts/ci/read/expressions.ts';
import { pathInRepository } from '../repository/paths.ts';
import { type ChosenJob } from './jobs/sort-lines.ts';
import { type JobLine, type RepositoryView } from '../facts/ci/translate/job.ts';
import { asWritten, describeLine, joinLines } from '../facts/ci/translate/lines.ts';
import { portOf, type Server } from '../facts/ci/translate/servers.ts';
import { commonVariables, planVariables } from './variables.ts';
import { withoutOverridden } from './overridden.ts';

const NAME_CHARACTERS_MAX = 80;
const TEXT_CHARACTERS_MAX = 200;
const KEY_PATTERNS_MAX = 200;

export interface Translation {
  /** Undefined when `.whoosh.yaml` has `checks`, or no job has tests that can run here. */
  readonly plan: EnvironmentPlan | undefined;
  readonly leftOut: readonly LeftOut[];
}

/** Translates the test jobs of a commit's workflows into an environment plan. `files` must have the texts of `neededFiles`. */
export function planFromWorkflows(file: RulesFile, files: RepositoryFiles, today: string = ''): Translation {
  if (file.checks !== undefined) return { plan: undefined, leftOut: [] };
  const view = viewOf(files, today);
  const { jobs, leftOut: all } = withoutOverridden(file, chooseJobs(view));
  const leftOut = distinct(
    all.map((it) => ({
      ...it,
      text: describeLine({ text: withoutMarks(it.text), folder: '' }, TEXT_CHARACTERS_MAX),
    })),
  );
  if (jobs.length === 0) return { plan: undefined, leftOut };
  const workflows = { files: distinct(jobs.map(({ job }) => job.file)), leftOut };
  return { plan: { ...planJobs(file, files, jobs, view), workflows }, leftOut };
}

export function viewOf(files: RepositoryFiles, today: string): RepositoryView {
  const folders = new Map<string, Folder>();
  return {
    today,
    folderAt: (name) => folders.getOrInsertComputed(name, () => new RepositoryFolder(files, name)),
  };
}

function planJobs(
  file: RulesFile,
  files: RepositoryFiles,
  jobs: readonly ChosenJob[],
  view: RepositoryView,
): EnvironmentPlan {
  const projects = findProjects(files);
  const common = commonVariables(jobs);
  const own = planChecks(jobs, common.values);
  const remaining = remainingProjects(projects, jobs, view);
  const unrun = remaining.flatMap((it) => it.unrun);
  const rest = planProjects(file, files, remaining, view.today, {
    tools: jobs.flatMap(({ tools }) => tools),
    commands: [...own.map(({ line }) => line), ...jobs.flatMap(({ setup }) => setup)].flatMap(
      ({ text, folder, reached }) =>
        [text, ...commandsOf(asWritten(text)), ...reached.map(({ words }) => words.join(' '))].map(
          (command) => ({ command, folder }),
        ),
    ),
  });
  const [install, setup] = [linesOnce(jobs, 'install'), linesOnce(jobs, 'setup')];
  const join = (guessed: string | undefined, parts: readonly JobLine[][]): string => {
    const lines = [guessed ?? '', ...parts.map((it) => joinLines(it, common.values))].filter(Boolean);
    return joinIndependent(lines.length === 1 ? lines : lines.map((line) => `( ${line} )`));
  };
  const servers = serversOnce(jobs);
  const started = planServices(Object.fromEntries(servers.map(({ name, entry }) => [name, entry])));
  const guessed = rest.checks.filter(({ name }) => !own.some(({ check }) => check.name === name));
  const source =
    (stage: StepSource['stage']) =>
    (line: JobLine): StepSource => ({
      stage,
      text: describeLine(line, TEXT_CHARACTERS_MAX),
      file: line.file,
    });
  const tests = own.filter(({ check }) => !check.isLinter);
  return {
    ...rest,
    ...(install.length > 0 && {
      install: {
        run: join(rest.install?.run, install),
        key: installKey(install.flat(), projects, files),
        isGuessed: true,
      },
    }),
    ...(setup.length > 0 && { setup: { run: join(rest.setup?.run, setup), isGuessed: true } }),
    services: [...rest.services, ...started.services],
    checks: [...own.map(({ check }) => check), ...guessed].toSorted((one, other) => rank(one) - rank(other)),
    projects: [
      ...tests.flatMap(({ check, line, job }) =>
        distinct(testedPlaces(line, job, projects)).map((place) => ({ ...place, checks: [check.name] })),
      ),
      // A linter must not stand in for tests that are left to CI.
      ...(rest.projects ?? []).filter(({ checks }) =>
        guessed.some(({ name, isLinter }) => !isLinter && checks.includes(name)),
      ),
    ],
    env: {
      ...rest.env,
      ...planVariables(common.values, JSON.stringify([install, setup, jobs.map(({ checks }) => checks)])),
      ...file.env,
    },
    sources: [
      ...(rest.sources ?? []).filter(({ stage }) => stage !== 'checks'),
      ...install.flat().map(source('install')),
      ...servers.map(({ name, entry, file: path }): StepSource => ({
        stage: 'services',
        text: `${name}: ${entry.server}`,
        file: path,
      })),
      ...common.sources,
      ...setup.flat().map(source('setup')),
      ...own.flatMap(({ line, before }) => [...before, line]).map(source('checks')),
      ...(rest.sources ?? []).filter(({ stage }) => stage === 'checks'),
    ],
    recognised: [
      ...jobs.map(
        (job) =>
          `The job ${pathList([job.job.name])}, from ${pathList([job.job.file])}: WHOOSH checks with ${own.flatMap((it) => (it.job === job ? `\`${it.check.name}\`` : [])).join(', ')}.`,
      ),
      ...(unrun.length > 0 ? [`These commands leave out tests in ${pathList(unrun)}.`] : []),
      ...rest.recognised,
      ...started.recognised,
    ],
  };
}

/** An extra check comes late, so that the files that it leaves cannot disturb the others. */
function rank({ isLinter, isExtra }: Check): number {
  return (isLinter ? 2 : 0) + (isExtra ? 1 : 0);
}

function planChecks(jobs: readonly ChosenJob[], common: Texts) {
  const withServers = jobs.filter(({ servers }) => servers.length > 0);
  const counts = new Map<string, number>();
  return jobs.flatMap((job) =>
    job.checks.map(({ line, before, isExtra }) => {
      const command = describeLine(line, NAME_CHARACTERS_MAX);
      const entry = isExtra && counts.has(command) ? job.job.entry : undefined;
      const name = (
        entry ? describeLine({ text: command, folder: entry }, NAME_CHARACTERS_MAX) : command
      ).replaceAll('`', "'");
      const count = counts.set(name, (counts.get(name) ?? 0) + 1).get(name);
      const isFirstTest = line === job.checks.find((it) => it.line.role === 'tests')?.line;
      const check: Check = {
        name: count === 1 ? name : `${name} #${count}`,
        run: joinLines([...before, line], common),
        reports: [],
        isGuessed: true,
        ...(line.role === 'lint' && { isLinter: true }),
        ...(isExtra && { isExtra }),
        ...(isFirstTest && withServers.indexOf(job) > 0 && { resetsServers: true }),
        ...(job.job.paths.length > 0 && { paths: job.job.paths }),
      };
      return { check, line, before, job };
    }),
  );
}

/** Returns the lines of each job, without those that an earlier job has run. */
function linesOnce(jobs: readonly ChosenJob[], stage: 'install' | 'setup'): JobLine[][] {
  const isNew = (line: JobLine, index: number): boolean =>
    !jobs
      .slice(0, index)
      .some((job) => job[stage].some(({ text, folder }) => text === line.text && folder === line.folder));
  return jobs
    .map((job, index) => job[stage].filter((line) => isNew(line, index)))
    .filter((lines) => lines.length > 0);
}

function serversOnce(jobs: readonly ChosenJob[]): Server[] {
  const byPort = [
    ...Map.groupBy(
      jobs.flatMap(({ servers }) => servers),
      portOf,
    ).values(),
  ].flatMap((same) => same.slice(0, 1));
  return byPort.map((server, index) =>
    byPort.findIndex(({ name }) => name === server.name) === index
      ? server
      : { ...server, name: `${server.name}-${index}` },
  );
}

/** One list of dependencies can include another, so all of them count, and each file that a command names. */
function installKey(
  lines: readonly JobLine[],
  projects: readonly FoundProject[],
  { paths }: RepositoryFiles,
): string[] {
  const named = lines.flatMap(({ text, prelude, folder }) =>
    [...prelude, text]
      .join(' ')
      .split(/[\s='"]+/)
      .map((word) => pathInRepository(folder, word)),
  );
  const key = distinct([
    ...projects.flatMap(({ folder, install }) => (install?.key ?? []).map((it) => folder.pathOf(it))),
    ...paths.filter((path) => listsDependencies(path) || named.includes(path)),
  ]);
  const short = key.filter(
    (path) => path.startsWith('**/') || !key.includes(path.replace(/^(?:.*\/)?/, '**/')),
  );
  return short.length > KEY_PATTERNS_MAX || short.length === 0 || short.includes('**') ? ['**'] : short;
}

function distinct<Item>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];
}
