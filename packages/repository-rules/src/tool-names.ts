/** Common names of tools that conda-forge has under another name. */
export const CONDA_NAMES: ReadonlyMap<string, string> = new Map([
  ['node', 'nodejs'],
  ['golang', 'go'],
  ['java', 'openjdk'],
  ['postgres', 'postgresql'],
  ['python3', 'python'],
]);

/** Returns `python` for `python>=3.12`. */
export function packageName(spec: string): string {
  return spec.replace(/[ =<>!~].*/, '');
}
