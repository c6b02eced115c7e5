/** What the variables of a CI job say. Gitea Actions and Forgejo use the names of GitHub. */
import { quote } from '@whoosh/ecosystems';

type Env = Readonly<Record<string, string | undefined>>;

export interface CiJob {
  /** The branch into which the pull request goes. Other events have none. */
  readonly target: string | undefined;
  /** The setting of this CI that fetches that branch with its history. */
  readonly fullClone: string;
  readonly summaryFile: string | undefined;
  readonly eventFile: string | undefined;
}

const SYSTEMS = [
  {
    target: 'GITHUB_BASE_REF',
    folder: 'GITHUB_WORKSPACE',
    fullClone: 'give actions/checkout `fetch-depth: 0`',
  },
  {
    target: 'CI_COMMIT_TARGET_BRANCH',
    folder: 'CI_WORKSPACE',
    fullClone: 'give the clone step the settings `partial: false` and `fetch-target-branch: true`',
  },
  {
    target: 'DRONE_TARGET_BRANCH',
    folder: 'DRONE_WORKSPACE',
    fullClone: 'remove `depth` from the `clone` section of the pipeline',
  },
] as const;

/** These describe the process of WHOOSH. Each command gets its own. */
const OF_PROCESS =
  /^(?:HOME|TMPDIR|TERM|PWD|OLDPWD|SHLVL|_|NODE_COMPILE_CACHE|GIT_(?:DIR|WORK_TREE|INDEX_FILE))$/;
/** With these, the checkouts of the base and the change would share one install or build. */
const SHARED_OUTPUT = /^(?:UV_PROJECT_ENVIRONMENT|CARGO_(?:BUILD_)?TARGET_DIR)$/;
/** Some test runners write to these files of the job, also in the runs that must fail. */
const JOB_FILE = /^(?:GITHUB|GITEA|FORGEJO)_(?:STEP_SUMMARY|OUTPUT|ENV|PATH|STATE)$/;

/**
 * Returns undefined outside of a job, and for a repository that a job has only made for its tests.
 *
 * @param hasCheckout whether the checkout is in this folder
 */
export function findJob(env: Env, hasCheckout: (folder: string) => boolean): CiJob | undefined {
  const system = SYSTEMS.find(({ target }) => env[target]) ?? SYSTEMS[0];
  // Drone also calls the branch of a push its target.
  const isPull = system.target !== 'DRONE_TARGET_BRANCH' || env['DRONE_BUILD_EVENT'] === 'pull_request';
  const folder = env[system.folder];
  if (folder && !hasCheckout(folder)) return undefined;
  return {
    target: (isPull && env[system.target]) || undefined,
    fullClone: system.fullClone,
    summaryFile: env['GITHUB_STEP_SUMMARY'] || undefined,
    eventFile: env['GITHUB_EVENT_PATH'] || undefined,
  };
}

export function describeMissingBase(target: string, fullClone: string, isShallow: boolean): string {
  const refspec = quote(`+refs/heads/${target}:refs/remotes/origin/${target}`);
  return (
    `The base is missing: this clone lacks the history of ${target}, the target of the pull request.\n` +
    `Next step: ${fullClone}, or run \`git fetch ${isShallow ? '--unshallow ' : ''}origin ${refspec}\` first.`
  );
}

/**
 * Returns the variables for the repository's commands. A path to tracked files leads into the checkout of each run, because the base would
 * otherwise run the code of the change. Other paths stay, such as those of the tools that the job has downloaded.
 *
 * @param tracked the files of the checkout in `folder`
 */
export function variablesOfJob(env: Env, folder: string, tracked: readonly string[]): Record<string, string> {
  const relocate = (path: string): string => {
    if (!`${path}/`.startsWith(`${folder}/`)) return path;
    const inside = `${path}/`.slice(folder.length + 1).replace(/\/*$/, '');
    const isTracked = inside === '' || tracked.some((file) => `${file}/`.startsWith(`${inside}/`));
    return isTracked ? `{checkout}${path.slice(folder.length)}` : path;
  };
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) =>
      value === undefined || OF_PROCESS.test(name) || SHARED_OUTPUT.test(name)
        ? []
        : [[name, JOB_FILE.test(name) ? '/dev/null' : value.split(':').map(relocate).join(':')]],
    ),
  );
}
