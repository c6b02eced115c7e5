import { type Linter, type ToolNeed } from '@whoosh/ecosystems';
import { type LeftOut, type RepositoryFiles } from '../plan/plan.ts';
import { chooseJobs } from './ci/jobs/choose-jobs.ts';
import { type ChosenJob, testLines } from './ci/jobs/sort-lines.ts';
import { foldersOf } from '../repository/repository-folder.ts';
import { type RepositoryView, type TranslatedJob } from './ci/translate/job-facts.ts';
import { findLinters } from './linters.ts';
import { findProjects, type FoundProject } from './manifests/find-projects.ts';
import { findStacks, type Stack, stackOfJob } from './stacks.ts';
import { costOfEntry, pinned } from './versions.ts';

/** All that the files of a commit say about its tests. Each fact names its file. */
export interface Facts {
  readonly files: RepositoryFiles;
  readonly view: RepositoryView;
  /** What the manifests show: tools, installs and checks. */
  readonly projects: readonly FoundProject[];
  /** The jobs of CI that can run in one checkout. */
  readonly jobs: readonly ChosenJob[];
  /** The versions of the test jobs that cannot. */
  readonly versions: readonly ToolNeed[];
  /** The servers and variables of these jobs, of Compose files and of example settings, best first. */
  readonly stacks: readonly Stack[];
  readonly linters: readonly Linter[];
  readonly leftOut: readonly LeftOut[];
}

/** @param wantedVersions an entry of a matrix with these versions comes first */
export function collectFacts(
  files: RepositoryFiles,
  today: string,
  wantedVersions: readonly string[],
  projects: readonly FoundProject[] = findProjects(files),
): Facts {
  const view = { today, folderAt: foldersOf(files) };
  const choice = chooseJobs(view, (entry, earlier) => costOfEntry(entry, wantedVersions, earlier));
  const { jobs, unused, leftOut } = choice;
  const testJobs = unused.filter(mayTest);
  const folders = [...new Set(['', ...projects.map(({ folder }) => folder.name)])];
  return {
    files,
    view,
    projects,
    jobs,
    versions: testJobs.flatMap(({ tools }) => pinned(tools)),
    stacks: [
      ...testJobs.filter(({ servers }) => servers.length > 0).map(stackOfJob),
      ...findStacks(view.folderAt(''), folders),
    ],
    linters: findLinters(folders.map(view.folderAt), choice),
    leftOut,
  };
}

export function hasTests(job: ChosenJob): boolean {
  return testLines(job).length > 0;
}

function mayTest({ servers, lines, leftOut }: TranslatedJob): boolean {
  return servers.length > 0 || [...lines, ...leftOut].some(({ role }) => role === 'tests');
}
