import { API, BREAKS_API, BREAKS_BUILD, type Case, job, source, steps, UNIT } from './case.ts';

const api = (...all: readonly (string | object)[]): Case => ({ jobs: steps(...all), breaks: BREAKS_API });
const matrix = (values: object, ...all: readonly (string | object)[]): Case['jobs'] => ({
  ci: job(all, { strategy: { matrix: values } }),
});
const suite = (name: string): string => `node --test test/${name}.test.js`;
const breaksWhen = (condition: string): Case['breaks'] => source('unit', `${condition} ? 2 : 1`);
const BREAKS_STRICT = breaksWhen("process.env.MODE === 'strict'");
const BREAKS_TITLE = source('page', "'Shop'");
const MAY_FAIL = { id: 'api', run: API, 'continue-on-error': true };

const SHELL: Record<string, Case> = {
  // Gitea's runner makes `bash` of a missing `shell`, and so sets pipefail. Act follows GitHub, and does not.
  pipe: { ...api(`${API} | tee out.log`), jobsForAct: steps({ run: `${API} | tee out.log`, shell: 'bash' }) },
  'pipe-in-sh': { ...api(UNIT, { run: `${API} | tail -n 1`, shell: 'sh' }), isTolerated: true },
  'pipe-status': api(`set +o pipefail\n${API} | tee out.log\nexit \${PIPESTATUS[0]}`),
  'if-block': api(`if [ -d test ]; then\n  ${API}\n  echo done\nfi`),
  loop: api(`for name in api unit; do\n  ${suite('$name')}\ndone`),
  'later-exit': api(`rc=0\n${API} || rc=$?\n${UNIT} || rc=$?\nexit $rc`),
  'own-shell': api({ run: `rm missing\n${API}\nrc=$?\necho done\nexit $rc`, shell: 'bash {0}' }),
  'without-errexit': { ...api(`set +e\n${API}\n${UNIT}`), isTolerated: true },
  background: api(`${API} &\npid=$!\n${UNIT}\nwait $pid`),
  function: api(UNIT, `run() {\n  ${suite('$1')}\n  echo done\n}\nrun api`),
  substitution: api(UNIT, `log=$(${API})\necho "$log"`),
  guard: api('[ -f local.env ] && cp local.env out.env\ntouch out.env', API),
  'early-exit': api(UNIT, 'if [ ! -f seed.sql ]; then exit 0; fi\ncp seed.sql out.sql', API),
};

const STEPS: Record<string, Case> = {
  outcome: api(UNIT, MAY_FAIL, { if: "steps.api.outcome == 'failure'", run: 'exit 1' }),
  'optional-step': { ...api(UNIT, MAY_FAIL), isTolerated: true },
  'failure-in-output': api(
    { id: 'api', run: `${API} || echo failed=true >> $GITHUB_OUTPUT` },
    { if: "steps.api.outputs.failed == 'true'", run: 'exit 1' },
  ),
  'failure-in-file': api(`if ! ${API}; then touch out.failed; fi`, 'test ! -f out.failed'),
  'written-variable': api('cat >> $GITHUB_ENV <<END\nSUITE=api\nEND', suite('${{ env.SUITE }}')),
  'step-output': api(
    { id: 'pick', run: 'echo suite=api >> $GITHUB_OUTPUT' },
    suite('${{ steps.pick.outputs.suite }}'),
  ),
  'step-variable': {
    jobs: steps({ run: UNIT, env: { MODE: 'strict' } }, UNIT),
    breaks: breaksWhen('!process.env.MODE'),
  },
  'composite-action': {
    ...api({ uses: './suite', with: { name: 'api' } }),
    files: {
      'suite/action.yml': JSON.stringify({
        inputs: { name: { default: 'unit' } },
        runs: { using: 'composite', steps: [{ run: suite('${{ inputs.name }}'), shell: 'bash' }] },
      }),
    },
  },
  'release-step': api('npm run test:api', { if: "github.ref_type == 'tag'", run: 'npm run deploy' }),
};

const BUILDS: Record<string, Case> = {
  'build-before': { jobs: steps('npm run build', UNIT), breaks: BREAKS_BUILD },
  'build-after': { jobs: steps(UNIT, 'npm run build'), breaks: BREAKS_BUILD },
  'build-job': {
    jobs: { test: job([UNIT]), page: job(['npm run build'], { needs: 'test' }) },
    breaks: BREAKS_BUILD,
  },
  'build-alone': { jobs: steps('npm run build'), breaks: BREAKS_BUILD },
  'built-file': { jobs: steps(UNIT, 'node build.js', 'grep -q h1 out.html'), breaks: BREAKS_TITLE },
  'log-of-tests': {
    jobs: steps(`${UNIT} | tee out.log`, '! grep Deprecated out.log'),
    breaks: source('unit', "(console.log('Deprecated'), 1)"),
  },
  'generated-file': {
    jobs: steps(UNIT, 'node generate.js > page.html', 'git diff --exit-code'),
    files: { 'generate.js': "console.log(require('./src/page.js'));\n", 'page.html': '<h1>Shop</h1>\n' },
    breaks: BREAKS_TITLE,
  },
};

const JOBS: Record<string, Case> = {
  'matrix-of-suites': {
    jobs: matrix({ suite: ['unit', 'api'] }, suite('${{ matrix.suite }}')),
    breaks: BREAKS_API,
  },
  'matrix-of-numbers': {
    jobs: matrix({ size: [100, 10] }, { run: UNIT, env: { SIZE: '${{ matrix.size }}' } }),
    breaks: breaksWhen("process.env.SIZE === '10'"),
  },
  'matrix-of-tasks': {
    jobs: matrix({ task: ['test', 'build'] }, 'npm run ${{ matrix.task }}'),
    breaks: BREAKS_BUILD,
  },
  'matrix-of-settings': {
    jobs: matrix({ shop: ['main', 'beta'] }, 'cp ${{ matrix.shop }}.json out.json', UNIT),
    files: { 'main.json': 'false', 'beta.json': 'true' },
    breaks: breaksWhen("require('../out.json')"),
  },
  'matrix-of-versions': {
    jobs: matrix({ version: ['1.0', '2.0'] }, { run: UNIT, env: { LIBRARY: '${{ matrix.version }}' } }),
    breaks: breaksWhen("process.env.LIBRARY === '1.0'"),
    mayOnlyName: 'variants of job ci',
  },
  'step-of-one-version': {
    jobs: matrix({ node: [22, 24] }, UNIT, { if: 'matrix.node == 22', run: API }),
    breaks: BREAKS_API,
  },
  'computed-matrix': {
    jobs: {
      list: job([{ id: 'list', run: `echo 'all=["unit","api"]' >> $GITHUB_OUTPUT` }], {
        outputs: { all: '${{ steps.list.outputs.all }}' },
      }),
      test: job([suite('${{ matrix.suite }}')], {
        needs: 'list',
        strategy: { matrix: { suite: '${{ fromJSON(needs.list.outputs.all) }}' } },
      }),
    },
    breaks: BREAKS_API,
  },
  'job-variable': {
    jobs: { plain: job([UNIT]), strict: job([UNIT], { env: { MODE: 'strict' } }) },
    breaks: BREAKS_STRICT,
  },
  'job-folder': {
    jobs: {
      unit: job([UNIT]),
      api: job(['node --test api.test.js'], { defaults: { run: { 'working-directory': 'test' } } }),
    },
    breaks: BREAKS_API,
  },
  'unknown-runner': {
    jobs: { unit: job([UNIT]), e2e: job(['node walk.js']) },
    files: { 'walk.js': "process.exit(require('./src/api.js') - 1);\n" },
    breaks: BREAKS_API,
  },
  'lint-job': {
    jobs: { test: job([UNIT]), lint: job(['sh ./lint.sh']) },
    files: { 'lint.sh': '! grep -r void src\n' },
    breaks: source('unit', '(void 0, 1)'),
    mayOnlyName: 'lint.sh',
  },
  'reusable-workflow': {
    jobs: { call: { uses: './.gitea/workflows/suite.yml', with: { name: 'api' } } },
    files: {
      '.gitea/workflows/suite.yml': JSON.stringify({
        on: { workflow_call: { inputs: { name: { type: 'string' } } } },
        jobs: steps(suite('${{ inputs.name }}')),
      }),
    },
    breaks: BREAKS_API,
  },
};

export const CASES: Readonly<Record<string, Case>> = { ...SHELL, ...STEPS, ...BUILDS, ...JOBS };
