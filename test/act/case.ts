/** A case is a tiny project with a workflow, and an edit that breaks something in it. */

export type Files = Readonly<Record<string, string>>;

export interface Case {
  readonly jobs: Readonly<Record<string, object>>;
  readonly files?: Files;
  readonly breaks: Files;
  /** CI is meant to pass with the broken commit too. */
  readonly isTolerated?: boolean;
  /** CI fails in a linter or a further version, so WHOOSH may pass when its table names this. */
  readonly mayOnlyName?: string;
  /** Gitea's runner differs from act here, and act must run these jobs to do the same. */
  readonly jobsForAct?: Case['jobs'];
}

/** A text among the steps is a script. */
export function job(steps: readonly (string | object)[], more: object = {}): object {
  const own = steps.map((step) => (typeof step === 'string' ? { run: step } : step));
  return { 'runs-on': 'ubuntu-latest', steps: [{ uses: 'actions/checkout@v4' }, ...own], ...more };
}

export function steps(...all: readonly (string | object)[]): Case['jobs'] {
  return { ci: job(all) };
}

export function source(name: string, expression: string): Files {
  return { [`src/${name}.js`]: `module.exports = ${expression};\n` };
}

function testOf(name: string): string {
  return `require('node:test')('${name} works', () => require('node:assert').equal(require('../src/${name}.js'), 1));\n`;
}

export const UNIT = 'node --test test/unit.test.js';
/**
 * The script `test` does not run these tests, so only the workflow leads to them. They print nothing: WHOOSH also reads failures from the
 * output of a runner, and that would hide a lost exit code.
 */
export const API = 'sh ./test-api.sh';
export const BREAKS_API = source('api', '2');
export const BREAKS_BUILD = source('page', "require('./missing.js')");

export const PROJECT: Files = {
  'package.json': JSON.stringify({ scripts: { test: UNIT, 'test:api': API, build: 'node build.js' } }),
  '.npmrc': 'offline=true\nupdate-notifier=false\n',
  '.gitignore': 'out*\npackage-lock.json\n',
  'build.js': "require('node:fs').writeFileSync('out.html', require('./src/page.js'));\n",
  'test-api.sh': `node -e "process.exit(require('./src/api.js') - 1)"\n`,
  'test/unit.test.js': testOf('unit'),
  'test/api.test.js': testOf('api'),
  ...source('unit', '1'),
  ...source('api', '1'),
  ...source('page', "'<h1>Shop</h1>'"),
};

export const GOOD_CHANGE = source('unit', '2 - 1');
