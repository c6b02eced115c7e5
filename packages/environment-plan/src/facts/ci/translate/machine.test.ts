import { expect, test } from 'vitest';
import { type EnvironmentPlan } from '../../../plan/plan.ts';
import { type Files, NPM_PROJECT, planWith } from '../../../testing/plan-of.ts';
import { job, workflow } from '../../../testing/translate.ts';

const GO = { 'go.mod': 'module shop', 'cart_test.go': '' };
const GO_TESTS = { image: 'golang', commands: ['go test -short ./...'] };

const ofPipeline = (project: Files, steps: object, file = '.woodpecker.yml'): EnvironmentPlan =>
  planWith({ ...project, [file]: { steps } });
const ofSteps = (project: Files, steps: readonly (string | object)[]): EnvironmentPlan =>
  planWith({ ...project, ...workflow({ test: job(steps) }) });
const names = ({ checks }: EnvironmentPlan): string[] => checks.map(({ name }) => name);
const specs = ({ tools }: EnvironmentPlan): string[] => tools.map(({ spec }) => spec);

test('the caches of the machine of CI and a public mirror are left out', () => {
  const plan = ofPipeline(GO, {
    test: {
      image: 'golang',
      environment: {
        GOPROXY: 'https://goproxy.io,direct',
        GOMODCACHE: '/cache/mod',
        GOPATH: '.go',
        MODE: 'ci',
      },
      commands: ['export GOCACHE=/cache/go', 'go env -w GOPROXY=direct', 'go test ./...'],
    },
  });
  expect(plan.env).toEqual({ GOFLAGS: '-modcacherw', GOPATH: '.go', MODE: 'ci' });
  expect(plan.setup).toBeUndefined();
  expect(plan.checks[0]?.run).toBe('go test ./...');
});

test('a module proxy that can have private modules stays', () => {
  const environment = { GOPROXY: 'https://modules.example' };
  expect(ofPipeline(GO, { test: { ...GO_TESTS, environment } }).env).toMatchObject(environment);
});

test('a variable that leads into a volume of its step gets the temporary folder', () => {
  const volumes = ['/srv/files:/files:rw', { name: 'memory', path: '/db' }];
  const environment = { DB: '/db/shop.db', FILES: '/files', OTHER: '/dbx' };
  expect(ofPipeline(GO, { test: { ...GO_TESTS, volumes, environment } }).env).toMatchObject({
    DB: '{home}/tmp/shop.db',
    FILES: '{home}/tmp',
    OTHER: '/dbx',
  });
});

test('an install with a cache folder of CI is the install of the project', () => {
  const plan = ofSteps(NPM_PROJECT, [
    'npm config set cache /cache',
    'npm ci --cache /cache --include dev',
    'npm test',
  ]);
  expect(plan.install?.run).toBe('npm ci --include dev --ignore-scripts');
  expect(plan.setup?.run).not.toContain('/cache');
});

test('the setup has no audit, no build for another platform, and no change of the system', () => {
  const plan = ofSteps(GO, [
    'rm -rf /var/cache/apk/*',
    'adduser shop',
    'govulncheck ./...',
    'GOOS=windows go build .',
    { run: 'go build -o arm .', env: { GOARCH: 'arm64' } },
    'go build .',
    'go test ./...',
  ]);
  expect(plan.setup?.run).toBe('go build .');
  expect(plan.leftOut.flatMap(({ role }) => role ?? [])).toEqual(['lint', 'variant', 'variant']);
});

test('a program from a left-out download is not unpacked or installed', () => {
  const fetches =
    'wget https://example.org/tool.bin.gz\ngunzip tool.bin.gz\nchmod +x tool.bin\nmv tool.bin /usr/local/bin/tool';
  const plan = ofSteps({ ...GO, 'tool.sh': '' }, [fetches, 'chmod +x tool.sh', 'go test ./...']);
  expect(plan.setup?.run).toBe('chmod +x tool.sh');
});

test.each(['ko build ./cmd', 'earthly --push +image'])('`%s` uploads, and does not run', (command) => {
  const plan = ofSteps(GO, [command, 'go test ./...']);
  expect(plan.setup).toBeUndefined();
  expect(plan.leftOut).toMatchObject([{ text: command, reason: 'publishes' }]);
});

test('the unknown commands of a step that only lints are linters, and no setup', () => {
  const plan = ofPipeline(GO, {
    format: { image: 'golang', commands: ['mkdir out', 'go generate ./...', 'go run ./tools/layout'] },
    test: GO_TESTS,
  });
  expect(plan.setup?.run).toBe('mkdir out && go generate ./...');
  expect(plan.checks[1]).toMatchObject({ name: 'go run ./tools/layout', isLinter: true });
});

test('a pipeline for tests and releases runs its tests, and no step that releases', () => {
  const steps = { test: GO_TESTS, release: { image: 'golang', commands: ['./ship'] } };
  const plan = ofPipeline(GO, steps, '.woodpecker/test-and-release.yml');
  expect(names(plan)).toEqual(['go test -short ./...']);
  expect(ofPipeline(GO, steps, '.woodpecker/release.yml').workflows).toBeUndefined();
});

test('an expression about the changed files counts as met, and any other does not', () => {
  const when = (evaluate: string) => names(ofPipeline(GO, { test: { ...GO_TESTS, when: { evaluate } } }));
  expect(when('CI_PIPELINE_FILES contains ".go"')).toEqual(['go test -short ./...']);
  expect(when('CI_PIPELINE_FILES != "" && CI_COMMIT_AUTHOR == "bot"')).toEqual(['go test']);
});

test('the cheapest image of the tests gives the version', () => {
  const step = (image: string, command: string) => ({ image, commands: ['npm ci', command] });
  const plan = ofPipeline(NPM_PROJECT, {
    lint: step('node:20', 'npx eslint .'),
    old: step('node:10', 'npm test'),
    new: step('node:24', 'npm test'),
  });
  expect(specs(plan)).toEqual(['nodejs=24']);
});

test('the image of uv and the packages of Alpine give tools', () => {
  const commands = ['apk add build-base postgresql16-dev', 'uv run pytest'];
  const plan = ofPipeline({}, { test: { image: 'astral-sh/uv:0.9-python3.13-alpine', commands } });
  expect(specs(plan)).toEqual(expect.arrayContaining(['python=3.13', 'cxx-compiler', 'libpq']));
});

test('without CI, a package that has no wheels gets its headers', () => {
  const tools = (requirements: string) =>
    specs(planWith({ 'requirements.txt': requirements, 'test_cart.py': '' }));
  expect(tools('psycopg2==2.9')).toContain('libpq');
  expect(tools('psycopg2-binary')).not.toContain('libpq');
});

test("Gradle's build includes its tests", () => {
  expect(names(ofSteps({ 'build.gradle': '' }, ['gradle test', 'gradle build']))).toEqual(['gradle build']);
});

test('a package without wheels gets its headers in an install of single packages too', () => {
  expect(specs(ofSteps({}, ['pip install mysqlclient', 'python -m unittest']))).toContain('mysql-devel');
});

test('in a file of Drone, the later of two equal keys counts', () => {
  const text = 'steps: []\nsteps:\n  - { name: test, image: golang, commands: [go test -short ./...] }';
  expect(names(planWith({ ...GO, '.drone.yml': text }))).toEqual(['go test -short ./...']);
  expect(planWith({ ...GO, '.woodpecker.yml': text }).leftOut).toMatchObject([{ reason: 'invalid' }]);
});

test('a second service on the same port is named', () => {
  const services = { first: { image: 'redis' }, second: { image: 'redis' } };
  const plan = planWith({ ...GO, '.woodpecker.yml': { services, steps: { test: GO_TESTS } } });
  expect(plan.leftOut).toMatchObject([{ text: 'service second', reason: 'conflict' }]);
});

test('tests for the default branch give their variables, and a deployment does not', () => {
  const when = { event: 'push', branch: 'main' };
  const steps = {
    test: { ...GO_TESTS, when, environment: { CACHE: 'redis://cache' } },
    'deploy for testing': {
      image: 'alpine',
      commands: ['./ship'],
      when,
      environment: { CACHE: 'redis://real' },
    },
  };
  const plan = planWith({ ...GO, '.woodpecker.yml': { services: { cache: { image: 'redis' } }, steps } });
  expect(plan.env['CACHE']).toBe('redis://cache');
});

test.each([
  ['git config --global core.autocrlf false', true],
  ['git config --global user.name "CI"', true],
  ['git config --global url.https://git.example/.insteadOf git@git.example:', false],
])('after %s, the install can be cached: %s', (line, isCached) => {
  expect(ofSteps(NPM_PROJECT, [line, 'npm ci', 'npm test']).install !== undefined).toBe(isCached);
});
