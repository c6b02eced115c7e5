/** What coding agents write into the checkout for themselves. */
const AGENT_FILES = ['/.aider.*', '!/.aider.conf.yml'];

/** Caches and installed packages that a developer has in a global ignore file. Names such as `build` and `target` can be source code. */
const CACHES = [
  '__pycache__/ *.py[co] .pytest_cache/ .mypy_cache/ .ruff_cache/ .hypothesis/ .tox/ .nox/ .venv/ *.egg-info/ .coverage .ipynb_checkpoints/',
  'node_modules/ .eslintcache *.tsbuildinfo .nyc_output/ .turbo/ .next/ .parcel-cache/ .pnpm-store/ **/.yarn/install-state.gz',
  '.gradle/ **/target/classes/ **/target/test-classes/ **/target/surefire-reports/ **/target/maven-status/ CMakeFiles/ CMakeCache.txt *.o *.class',
  '**/target/debug/ **/target/release/ **/target/CACHEDIR.TAG **/target/.rustc_info.json .DS_Store',
].flatMap((line) => line.split(' '));

/** The content of `.git/info/exclude`. Tracked files, `git add --force` and a negation in `.gitignore` override it. */
export const EXCLUDED = `${[...AGENT_FILES, ...CACHES].join('\n')}\n`;

export function isAgentFile(path: string): boolean {
  return path.startsWith('.aider.');
}
