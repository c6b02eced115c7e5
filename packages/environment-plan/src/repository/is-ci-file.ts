const CI_FILE =
  /^\.(?:(?:gitea|forgejo|github)\/(?:workflows|actions)\/|woodpecker(?:\/|\.ya?ml$)|drone\.ya?ml$)/;

/** Whether steps of a CI can come from this file. Only its version on the base counts. */
export function isCiFile(path: string): boolean {
  return CI_FILE.test(path);
}

export const WORKFLOW_FOLDERS = ['.gitea/workflows', '.forgejo/workflows', '.github/workflows'];
