import { describe, expect, test } from 'vitest';
import { NPM_PROJECT } from '../testing/plan-of.ts';
import { CI_FILE, job, translate, type Translation, workflow } from '../testing/translate.ts';

const DJANGO = { 'requirements.txt': 'django', 'manage.py': '', 'shop/tests.py': '' };
const POSTGRES = {
  image: 'postgres:16-alpine',
  env: { POSTGRES_USER: 'app', POSTGRES_PASSWORD: 'pw', POSTGRES_DB: 'shop' },
};
const ofSteps = (steps: readonly (string | object)[], files = {}, more = {}) =>
  translate({ ...files, ...workflow({ test: job(steps, more) }) });
const runs = ({ plan }: Pick<Translation, 'plan'>) => plan?.checks.map(({ run }) => run);
const reasons = ({ leftOut }: Translation) =>
  Object.fromEntries(leftOut.map(({ text, reason }) => [text, reason]));

test('an application gets its tools, server, variables, steps and checks, each with its file', () => {
  const translation = ofSteps(
    [
      { uses: 'actions/checkout@v4' },
      { uses: 'actions/setup-python@v5', with: { 'python-version': '3.13' } },
      'sudo apt-get update && sudo apt-get install -y libpq-dev libunheard-dev',
      'mkdir data\npip install -r requirements.txt',
      'ruff check',
      { run: 'coverage run manage.py test\ncoverage xml', env: { MEDIA: '${{ github.workspace }}/media' } },
      { uses: 'acme/notify@v1' },
    ],
    DJANGO,
    { services: { db: { ...POSTGRES, ports: ['15432:5432'] } } },
  );
  const { plan } = translation;
  expect(plan?.tools[0]?.spec).toBe('python=3.13');
  expect(plan?.install).toMatchObject({
    run: 'pip install -r requirements.txt',
    key: expect.arrayContaining(['requirements.txt']),
  });
  expect(plan?.services[0]?.server).toEqual({
    server: 'postgres:16',
    user: 'app',
    password: 'pw',
    database: 'shop',
    port: 15432,
    alias: 'db:5432',
  });
  expect([plan?.setup?.run, plan?.env['MEDIA']]).toEqual(['mkdir data', '{checkout}/media']);
  expect(runs(translation)).toEqual(['coverage run manage.py test', 'ruff check']);
  expect(new Set(plan?.sources?.map(({ file }) => file))).toEqual(new Set([CI_FILE]));
  expect(plan?.recognised.join()).not.toContain('Not run');
  expect(reasons(translation)).toEqual({
    'sudo apt-get update': 'machine',
    'package libunheard-dev': 'package',
    'coverage xml': 'after_tests',
    'acme/notify': 'not_needed',
  });
});

test('a package gets the headers that the machines of CI have', () => {
  const { plan } = ofSteps(['pip install -r dev.txt', 'pytest'], {
    'dev.txt': 'mysqlclient==2.2\npsycopg2-binary\n',
  });
  expect(plan?.tools.map(({ spec }) => spec).filter((spec) => /mysql|pq/.test(spec))).toEqual([
    'mysql-devel',
  ]);
});

test.each(['npm install --global pnpm', 'npm i pnpm -g'])(
  '`%s` keeps the version that an action has named',
  (step) => {
    const steps = [
      { uses: 'pnpm/action-setup@v4', with: { version: 10 } },
      step,
      'pnpm install',
      'pnpm test',
    ];
    const { plan } = ofSteps(steps, {
      'package.json': '{"scripts":{"test":"jest"},"devDependencies":{"jest":"29"}}',
      'pnpm-lock.yaml': '',
    });
    expect(plan?.install?.run).toBe('npm install --global pnpm@10 && pnpm install --ignore-scripts');
  },
);

describe('jobs', () => {
  test.each([
    ['docs', ['make tests']],
    ['package', ['make test-description', 'make tests']],
  ])(
    'a runner that lacks one container is tried beside the job %s, which has only the name of a test',
    (name, expected) => {
      const translation = translate({
        Makefile: 'tests:\n\t.venv/bin/py.test\ntest-description:\n\ttwine check dist/*\n',
        ...workflow({
          [name]: job(['make test-description']),
          unit: job(['make tests'], { services: { db: POSTGRES, cache: { image: 'memcached' } } }),
        }),
      });
      expect(runs(translation)).toEqual(expected);
      expect(reasons(translation)['service cache']).toBe('container');
    },
  );

  test('the newest stable Linux entry of a matrix counts, with what is included', () => {
    const matrix = {
      os: ['windows-latest', 'ubuntu-latest'],
      v: ['nightly', '3.9', '3.12', '3.13'],
      exclude: [{ v: '3.13' }],
      include: [{ os: 'ubuntu-latest', mark: 'fast' }],
    };
    const translation = ofSteps(
      ['pytest -m ${{ matrix.mark }} ${{ matrix.os }} ${{ matrix.v }} --splits 4 --group 1'],
      {},
      { 'runs-on': '${{ matrix.os }}', strategy: { matrix } },
    );
    expect(runs(translation)).toEqual(['pytest -m fast ubuntu-latest 3.12']);
    expect(reasons(translation)).toEqual({ '5 of 6 variants of job test': 'matrix' });
  });

  test('the newest of the versions with a name counts, and nvm only chooses it', () => {
    const include = [
      { name: 'Node.js 0.8', node: '0.8' },
      { name: 'io.js 3.x', node: '3.3' },
      { name: 'Node.js 22.x', node: '22' },
    ];
    const steps = ['nvm install --default ${{ matrix.node }}', 'nvm use ${{ matrix.node }}', 'npm test'];
    const matrix = { name: include.map(({ name }) => name), include };
    const { plan } = ofSteps(steps, {}, { strategy: { matrix } });
    expect(plan?.tools.map(({ spec }) => spec)).toEqual(['nodejs=22']);
    expect(JSON.stringify([plan?.install, plan?.setup, plan?.checks])).not.toContain('nvm');
  });

  test('reusable workflows and local actions get their inputs', () => {
    const { plan } = translate({
      '.forgejo/workflows/a.yml': {
        on: 'push',
        jobs: { call: { uses: './.forgejo/workflows/b.yml', with: { folder: 'api', slow: false } } },
      },
      '.forgejo/workflows/b.yml': {
        on: { workflow_call: { inputs: { stage: { default: 'ci' } } } },
        jobs: {
          test: job(
            [
              { uses: './prepare', with: { stage: '${{ inputs.stage }}' } },
              'pytest',
              { run: 'pytest slow', if: 'inputs.slow' },
            ],
            { defaults: { run: { 'working-directory': '${{ inputs.folder }}' } } },
          ),
        },
      },
      'prepare/action.yml': {
        inputs: { to: { default: '.env' } },
        runs: {
          using: 'composite',
          steps: [{ run: 'cp ${{ inputs.stage }} ${{ inputs.to }}', shell: 'bash' }],
        },
      },
    });
    expect(runs({ plan })).toEqual(['cd api && pytest']);
    expect(plan?.sources).toContainEqual({ stage: 'setup', text: 'cp ci .env', file: 'prepare/action.yml' });
  });

  test.each([
    ["needs.changes.outputs.api == 'true'", true],
    ["${{ github.repository == 'acme/shop' && !cancelled() }}", true],
    ["github.event_name == 'push'", true],
    ["needs.first.outputs.should_skip != 'true'", true],
    ["github.ref == 'refs/heads/main'", false],
    ["secrets.KEY != ''", false],
    ["gitea.server_url == 'https://git.example' && github.base_ref == 'master'", true],
    ["github.server_url == 'https://github.com' || github.base_ref == 'release'", false],
    ['failure()', false],
    ['not an expression (', false],
  ])('the condition %s is %s', (condition, holds) => {
    expect(ofSteps(['pytest'], {}, { if: condition }).plan !== undefined).toBe(holds);
  });

  test('the same tests run once, in the job that has a server', () => {
    const translation = translate(
      workflow({
        plain: job(['python -m pytest -v']),
        db: job(['pytest --cov=shop'], { services: { db: POSTGRES } }),
      }),
    );
    expect([runs(translation), reasons(translation)]).toEqual([
      ['pytest --cov=shop'],
      { 'job plain': 'repeated' },
    ]);
  });

  test('a broken or endless workflow does not stop the others', () => {
    const self = { uses: './.github/workflows/loop.yml' };
    const translation = ofSteps(['pytest'], {
      '.github/workflows/broken.yml': 'jobs: [',
      '.github/workflows/odd.yml': {
        on: 'push',
        jobs: {
          a: null,
          b: {
            steps: [null, 7, { run: 'if' }],
            strategy: { matrix: { include: [null] } },
            services: { x: null },
          },
        },
      },
      '.github/workflows/loop.yml': { on: 'push', jobs: { a: self, b: self, c: self } },
      '.github/workflows/action.yml': { on: 'push', jobs: { deep: job([{ uses: './a' }]) } },
      'a/action.yml': {
        runs: { using: 'composite', steps: Array.from({ length: 50 }, () => ({ uses: './a' })) },
      },
    });
    expect(runs(translation)).toEqual(['pytest']);
    expect(reasons(translation)).toMatchObject({
      'further jobs': 'limit',
      'job deep': 'limit',
    });
  });

  test('a file with a byte order mark, CRLF and anchors reads like a clean one', () => {
    const text =
      '\uFEFFon: push\nenv: &all {A: 1}\njobs:\n  test:\n    env: {<<: *all, B: 2}\n    steps:\n      - run: |\n          pytest \\\n            api\n';
    const { plan } = translate({ [CI_FILE]: text.replaceAll('\n', '\r\n') });
    expect([runs({ plan }), plan?.env, plan?.leftOut]).toEqual([['pytest api'], { A: '1', B: '2' }, []]);
  });
});

describe('safety', () => {
  test('what needs a secret is named and left out, unless it has a default', () => {
    const env = {
      KEY: '${{ secrets.KEY }}',
      URL: 'https://${{ github.token }}@x',
      SALT: "${{ secrets.SALT || 'plain' }}",
      HOME: '/root',
    };
    const translation = ofSteps(
      ['echo "$KEY" > key\nlogin ${{ env.KEY }}\nmkdir data', 'pytest'],
      {},
      { env },
    );
    expect([translation.plan?.env, translation.plan?.setup?.run]).toEqual([{ SALT: 'plain' }, 'mkdir data']);
    expect(reasons(translation)).toEqual({
      'variable KEY': 'secret',
      'variable URL': 'secret',
      'variable HOME': 'machine',
      'echo "$KEY" > key': 'secret',
      'login …': 'secret',
    });
  });

  test('the keys of .whoosh.yaml win, and no line of a workflow gets its secrets', () => {
    const files = {
      ...NPM_PROJECT,
      ...workflow({ test: job(['npm i -g other', 'mkdir data', 'npm test'], { env: { A: 'ci' } }) }),
    };
    expect(translate(files, 'checks: [make]')).toEqual({ plan: undefined, leftOut: [] });
    expect(translate(files, 'secrets: [TOKEN]').plan?.install?.run).not.toContain('other');
    const { plan } = translate(files, 'setup: false\nenv: {A: own}');
    expect([plan?.setup, plan?.env, runs({ plan })]).toEqual([undefined, { A: 'own' }, ['npm test']]);
  });

  test.each([
    ['docker compose run --rm web pytest', 'docker'],
    ['make test', 'docker'],
    ['npx playwright test', 'browser'],
  ])('%s is left out', (run, reason) => {
    const translation = ofSteps([run], {
      Makefile: 'RUN := docker run\ntest:\n\t@$(RUN) app pytest\n',
    });
    expect([translation.plan, reasons(translation)]).toEqual([undefined, { 'job test': reason }]);
  });
});

describe('the cached install has nothing that the sources decide', () => {
  test.each([
    [
      ['npm ci --legacy-peer-deps'],
      'npm ci --legacy-peer-deps --ignore-scripts',
      'npm rebuild && npm run prepare',
    ],
    [['pip install .[test]'], 'pip install .[test]', 'pip install .[test]'],
    [['pip install -r local.txt'], 'pip install -r local.txt', 'pip install -r local.txt'],
    [['uv sync --no-editable'], 'uv sync', 'uv sync'],
    [
      ['./list > requirements.txt', 'pip install -r requirements.txt'],
      undefined,
      './list > requirements.txt && pip install -r requirements.txt',
    ],
  ])('%j', (steps, install, setup) => {
    const { plan } = ofSteps([...steps, 'pytest'], { ...NPM_PROJECT, 'local.txt': 'six\n./lib\n' });
    expect([plan?.install?.run, plan?.setup?.run]).toEqual([install, setup]);
  });
});

describe('servers', () => {
  const compose = {
    'compose.yml': {
      services: { db: { image: 'postgres:${V:-16}', env_file: '.env' }, app: { build: '.' } },
    },
    'compose.override.yml': { services: { db: { ports: ['127.0.0.1:5433:5432'] } } },
    '.env.example': 'POSTGRES_PASSWORD="a b" # local\n',
    Makefile: 'up:\n\tdocker-compose up -d db\n',
  };
  test.each([
    ['docker compose up -d db', { server: 'postgres:16', password: 'a b', port: 5433 }],
    ['make up', { server: 'postgres:16', port: 5433 }],
    [
      'docker run -d --rm -p 7000:6379 redis:7 --requirepass pw',
      { server: 'redis:7', password: 'pw', port: 7000 },
    ],
    ['sudo systemctl start mysql.service', { server: 'mysql', password: 'root' }],
    [
      {
        uses: 'supercharge/mongodb-github-action@1',
        with: { 'mongodb-version': '6.0', 'mongodb-replica-set': 'rs' },
      },
      { replica_set: 'rs' },
    ],
  ])('%j starts one', (step, server) => {
    expect(ofSteps([step, 'pytest'], compose).plan?.services).toMatchObject([{ server }]);
  });

  test.each([
    ['postgres://app:pw@db/shop', 'db', 5432],
    ['postgres://db:db@localhost:${{ job.services.db.ports[5432] }}/shop', undefined, 6000],
  ])('%s has the host %s and the port %i', (URL, host, port) => {
    const { plan } = ofSteps(
      [{ run: 'pytest', env: { URL } }],
      {},
      { services: { db: { ...POSTGRES, ports: ['6000:5432'] } } },
    );
    expect([plan?.services[0]?.server?.host, plan?.services[0]?.server?.port, plan?.env['URL']]).toEqual([
      host,
      port,
      URL.replace(/\$.*\}/, String(port)),
    ]);
  });
});

describe('projects', () => {
  test('a project that CI does not test keeps its guessed check, for its own changes', () => {
    const { plan } = ofSteps(['python manage.py test'], {
      ...DJANGO,
      'web/package.json': NPM_PROJECT['package.json'],
    });
    expect(plan?.checks).toMatchObject([
      { name: 'python manage.py test' },
      { name: 'npm test (web)', paths: ['web/'] },
    ]);
    expect(plan?.install?.run).toMatch(/^(?!.*npm).*requirements\.txt/);
  });

  test('the paths of a workflow become those of its checks', () => {
    const { plan } = translate(
      workflow({ test: job(['npm --prefix web test']) }, { on: { pull_request: { paths: ['web/**'] } } }),
    );
    expect(plan?.checks).toMatchObject([{ run: 'cd web && npm test', paths: ['web/**'] }]);
  });

  test('a guessed check that starts a browser through a member is dropped', () => {
    const { plan } = ofSteps(['python manage.py test'], {
      ...DJANGO,
      'package.json': { workspaces: ['web'], scripts: { test: 'npm test -w @shop/web' } },
      'web/package.json': { name: '@shop/web', scripts: { test: 'playwright test' } },
    });
    expect(runs({ plan })).toEqual(['python manage.py test']);
  });

  test('a check of one member does not cover the workspace', () => {
    const { plan } = ofSteps(['npm test -w a'], {
      'package.json': { workspaces: ['*'] },
      'a/a.test.js': '',
    });
    expect(plan?.projects).toEqual([
      { folder: '', extension: '.js', members: [], checks: ['npm test -w a'] },
    ]);
  });

  test.each([
    ['denoland/setup-deno@v2', { 'deno-version': 'v2.x' }, 'deno test -A', 'deno=2'],
    ['actions/setup-dotnet@v4', { 'dotnet-version': '6.0.x\n8.0.x\n' }, 'dotnet test', 'dotnet-sdk=8'],
    ['ruby/setup-ruby@v1', { 'ruby-version': '3.3' }, 'bundle exec rspec', 'ruby=3.3'],
    ['shivammathur/setup-php@v2', { 'php-version': '8.1' }, 'php vendor/bin/phpunit', 'php>=8.1'],
    ['https://code.example/actions/setup-go@v5', { 'go-version': '1.24.x' }, 'go test ./...', 'go=1.24'],
  ])('%s provides its tool', (uses, inputs, run, spec) => {
    const { plan } = ofSteps([{ uses, with: inputs }, run]);
    expect([plan?.tools[0]?.spec, runs({ plan })]).toEqual([expect.stringContaining(spec), [run]]);
  });
});

test('a job that two workflows call runs once, and is not named as left out', () => {
  const caller = { on: 'push', jobs: { tests: { uses: './.github/workflows/test.yml' } } };
  const translation = translate({
    '.github/workflows/test.yml': { on: 'workflow_call', jobs: { unit: job(['pytest']) } },
    '.github/workflows/push.yml': caller,
    '.github/workflows/pull.yml': { ...caller, on: 'pull_request' },
  });
  expect([runs(translation), translation.leftOut]).toEqual([['pytest'], []]);
});

test('a lint command in a longer statement is not named as not run', () => {
  const format = 'if [ ! -z $(gofmt -l .) ]\nthen\n  exit 1\nfi';
  const { plan } = ofSteps([format, 'go test ./...'], { 'go.mod': '' });
  expect([plan?.checks.length, plan?.recognised.join()]).toEqual([2, expect.not.stringContaining('Not run')]);
});
