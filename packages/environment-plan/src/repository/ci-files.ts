/** Finds the files of a repository's CI. */

export const WORKFLOWS = /^\.(gitea|forgejo|github)\/workflows\/.+\.ya?ml$/;
/** Woodpecker takes the first of its three places, and no subfolders. */
const PIPELINES = [
  /^\.woodpecker\/[^/]+\.ya?ml$/,
  /^\.woodpecker\.yaml$/,
  /^\.woodpecker\.yml$/,
  /^\.drone\.ya?ml$/,
];
export const UNREAD_CI =
  /^(?:\.?(?:gitlab-ci|travis|cirrus|appveyor|azure-pipelines|bitbucket-pipelines|cloudbuild|buildspec|crow)\.ya?ml|\.build\.yml|\.(?:circleci|buildkite|semaphore|tekton|builds|crow)\/[^/]+\.ya?ml|\.(?:drone|woodpecker(?:\/[^/]+)?)\.(?:jsonnet|star(?:lark)?)|\.teamcity\/settings\.kts|Jenkinsfile[^/]*)$/;

/** Returns the files of Woodpecker and Drone, with one group for each place. */
export function listPipelines(paths: readonly string[]): string[][] {
  return PIPELINES.map((place) => paths.filter((path) => place.test(path)).toSorted());
}

/** Gitea and Forgejo read the folder of GitHub only when their own is missing. */
export function listWorkflows(paths: readonly string[]): Record<'active' | 'hidden', string[]> {
  const all = paths.filter((path) => WORKFLOWS.test(path)).toSorted();
  const { own = [], github = [] } = Object.groupBy(all, (path) =>
    path.startsWith('.github/') ? 'github' : 'own',
  );
  return own.length > 0 ? { active: own, hidden: github } : { active: github, hidden: [] };
}
