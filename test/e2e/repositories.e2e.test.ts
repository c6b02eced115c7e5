/** Ordinary repositories in a whole WHOOSH, with real tools and a script as the agent. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { until } from '@whoosh/testkit';
import { type SharedWhoosh, shareWhoosh } from '../main-workflow/shared-whoosh.ts';
import { FOR_TASKS, UserRepository } from '../main-workflow/user-repository.ts';

const PNG =
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';
const testOf = (name: string, input: number) =>
  `import assert from 'node:assert';\nimport test from 'node:test';\nimport { abs } from './abs.mjs';\ntest('${name}', () => {\n  assert.equal(abs(${input}), ${Math.abs(input)});\n});\n`;
const write = (path: string, text: string) => `cat > ${path} <<'END'\n${text}END\n`;

let whoosh: SharedWhoosh;

beforeAll(async () => {
  whoosh = await shareWhoosh(FOR_TASKS);
});
afterAll(() => whoosh?.[Symbol.asyncDispose]());

test.concurrent('Node.js without a file: a new failure beside a known one leaves a draft', async () => {
  const repository = await UserRepository.create(whoosh, 'node', {
    'package.json': JSON.stringify({
      type: 'module',
      scripts: { test: 'node --test' },
      dependencies: { ms: '2.1.3' },
    }),
    'add.js': 'export const add = (a, b) => a + b;\n',
    'add.test.js': `import assert from 'node:assert'; import { test } from 'node:test'; import ms from 'ms'; import { add } from './add.js';
test('adds', () => assert.equal(add(ms('1s'), 2), 1002));
test('reaches the mainframe', () => assert.fail('no mainframe'));\n`,
  });
  await repository.watch();
  const harmless = await repository.pullOf(await repository.order('echo notes > notes.md'));
  expect(harmless.body).toMatch(/also fail on the base:\s+```text\nreaches the mainframe[^]*in the same way/);
  expect(harmless.body).toContain('package.json');
  expect(harmless.draft).toBe(false);
  const broken = await repository.pullOf(
    await repository.order(`echo 'export const add = (a, b) => a - b;' > add.js`),
  );
  expect(broken.body).toMatch(/Failed[\s\S]*adds/);
  expect(broken.draft).toBe(true);
});

test.concurrent('Python with PostgreSQL as a service: the agent and the checks each have a database', async () => {
  const repository = await UserRepository.create(whoosh, 'python', {
    '.whoosh.yaml': `tools: [postgresql=17]
services:
  db:
    run: initdb --no-sync -U test -A trust {data} && exec postgres -D {data} -p {port} -k ''
    ready: pg_isready -h 127.0.0.1 -p {port}
env: {PGPORT: '{db.port}'}
`,
    'requirements.txt': 'pg8000==1.31.2\npytest==8.3.4\n',
    'shop.py': `QUERY = 'select 1 + 2'\n`,
    'test_shop.py': `import os, pg8000.native, shop
def test_total():
    db = pg8000.native.Connection('test', host='127.0.0.1', port=int(os.environ['PGPORT']), database='postgres')
    db.run('create table once (id int)')
    assert db.run(shop.QUERY) == [[2]]\n`,
  });
  await repository.watch();
  const pull = await repository.pullOf(
    await repository.order(`echo "QUERY = 'select 1 + 1'" > shop.py; python -m pytest`),
  );
  expect(pull.body).toMatch(/Passed.*pytest/);
  expect(pull.draft).toBe(false);
  expect(await repository.sh(`git fetch -q; git diff --name-only main ${pull.head.sha}`)).toBe('shop.py');
});

test.concurrent('C with a private submodule, a tag and Git LFS, which all change', async () => {
  const library = await UserRepository.create(whoosh, 'library', { 'size.h': '#define SIZE 1\n' });
  const repository = await UserRepository.create(
    whoosh,
    'program',
    {
      '.gitignore': '/main\n',
      'main.c': '#include "lib/size.h"\nint main(void) { return SIZE - 2; }\n',
      Makefile:
        'test:\n\tgit describe --tags\n\tgrep old old.dat\n\tgrep new new.dat\n\t$(CC) -o main main.c\n\t./main\n',
      'old.dat': 'old\n',
    },
    `git commit -qm first --allow-empty; git tag v1; git lfs install --local; git lfs track '*.dat'; git submodule -q add ../library.git lib`,
  );
  await library.push({ 'size.h': '#define SIZE 2\n' });
  await repository.watch();
  const pull = await repository.pullOf(
    await repository.order('git submodule update --remote; echo new > new.dat; make test'),
  );
  expect(pull.body).toMatch(/Passed.*make test/);
  expect(pull.body).not.toContain('⚠️');
  await repository.sh(`git fetch -q; git checkout -q ${pull.head.sha}; git submodule -q update`);
  expect(
    await repository.sh(
      'cat new.dat lib/size.h; git cat-file -p HEAD:new.dat | head -1; git log -1 --format=%an',
    ),
  ).toMatch(/^new\n#define SIZE 2\nversion https:\/\/git-lfs.*\noperator$/);
});

test.concurrent('a bug fix shows its proof and its screenshot', async () => {
  const repository = await UserRepository.create(whoosh, 'proof', {
    '.whoosh.yaml': 'checks: [node --test]\n',
    'abs.mjs': 'export const abs = (n) => n;\n',
    'red.test.mjs': testOf('drops the sign', -1),
  });
  await repository.watch();
  const script = `${write('abs.mjs', 'export const abs = Math.abs;\n')}${write('two.test.mjs', testOf('negates two', -2))}echo ${PNG} | base64 -d > "$TMPDIR/screenshots/sign.png"`;
  const { body, head } = await repository.pullOf(await repository.order(script, 'Fix the sign'));
  expect(body).toMatch(/\| Proof \|.*Fails before and passes now.*negates two/);
  expect(body).toContain('| Tests removed or weakened | None found |');
  expect(body).toMatch(/!\[sign\.png\]\(\/attachments\/[\da-f-]{36}\)/);
  const readStatus = async () => {
    const { statuses } = await repository.api<{ statuses: { context: string }[] | null }>(
      'GET',
      `/commits/${head.sha}/status`,
    );
    return statuses?.find(({ context }) => context === 'whoosh/proof');
  };
  expect(await until(readStatus, { everyMs: 500, timeoutMs: 60_000 })).toMatchObject({
    status: 'success',
    description: expect.stringContaining('negates two') as string,
  });
});

test.concurrent('with `untested_changes: fix`, the agent takes back a change that no test needs', async () => {
  const limit = (value: number) => `export const limit = ${value};\n`;
  const repository = await UserRepository.create(whoosh, 'untested', {
    '.whoosh.yaml': 'checks: [node --test]\nreview: never\nuntested_changes: fix\n',
    'abs.mjs': 'export const abs = (n) => n;\n',
    'limit.mjs': limit(1),
    'one.test.mjs': `import './limit.mjs';\n${testOf('keeps one', 1)}`,
  });
  await repository.watch();
  const script = [
    write('abs.mjs', 'export const abs = Math.abs;\n'),
    write('two.test.mjs', testOf('negates two', -2)),
    `if grep -q 'limit[.]mjs:1' "$1"; then\n${write('limit.mjs', limit(1))}fi\n`,
    `if [ -z "$(git ls-files two.test.mjs)" ]; then\n${write('limit.mjs', limit(2))}fi`,
  ];
  const issue = await repository.order(script.join(''), 'Fix the sign');
  const readFixed = async () => {
    const pull = await repository.pullOf(issue);
    return !pull.draft && pull.body.includes('| 1 of 1 change is tested |') && pull;
  };
  const { head } = await until(readFixed, { everyMs: 500, timeoutMs: 120_000 });
  expect(await repository.sh(`git fetch -q; git rev-list --count main..${head.sha} -- limit.mjs`)).toBe('2');
});
