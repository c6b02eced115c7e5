/** Finds the files of a repository's CI. */

export const WORKFLOWS = /^\.(gitea|forgejo|github)\/workflows\/.+\.ya?ml$/;

/** Gitea and Forgejo read the folder of GitHub only when their own is missing. */
export function listWorkflows(paths: readonly string[]): Record<'active' | 'hidden', string[]> {
  const all = paths.filter((path) => WORKFLOWS.test(path)).toSorted();
  const { own = [], github = [] } = Object.groupBy(all, (path) =>
    path.startsWith('.github/') ? 'github' : 'own',
  );
  return own.length > 0 ? { active: own, hidden: github } : { active: github, hidden: [] };
}
