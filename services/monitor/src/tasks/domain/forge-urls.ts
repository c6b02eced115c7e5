/** An issue or a pull request. */
interface Page {
  readonly url?: string | null;
}

export function repositoryUrl({ url }: Page): string | undefined {
  return /^(.+)\/(?:issues|pulls)\/\d+$/.exec(url ?? '')?.[1];
}

/** The address of the files of a commit, without a final slash. */
export function filesUrl(page: Page, commit: string): string | undefined {
  const home = repositoryUrl(page);
  return home && commitFilesUrl(home, commit);
}

export function commitFilesUrl(repository: string, commit: string): string {
  return `${repository}/src/commit/${commit}`;
}
