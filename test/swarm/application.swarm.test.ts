/** An application with PostgreSQL, which only its workflow describes. In a container, the agent and the checks share one network. */
import { type tasks } from '@whoosh/contracts';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { type Gitea, WITHOUT_ACTIONS } from '../main-workflow/gitea.ts';
import { deployedStack } from './deployed-stack.ts';

const NAME = `ledger-${Date.now()}`;
const REPOSITORY = `dev/${NAME}`;
const WAIT = { timeoutMs: 300_000, everyMs: 500 };
const DATABASE = 'postgres://app:secret@localhost:5432/shop';

const source = (sum: string) => `const { execFileSync } = require('node:child_process');
const query = (sql) => execFileSync('psql', ['${DATABASE}', '-Atc', sql], { encoding: 'utf8' }).trim();
exports.total = (customer) => query('SELECT ${sum} FROM orders WHERE customer = ' + Number(customer));
`;
const testOf = (title: string, customer: number, total: number) => `const assert = require('node:assert');
const { test } = require('node:test');
const { total } = require('./total.js');
test('${title}', () => assert.strictEqual(total(${customer}), '${total}'));
`;
const FILES = {
  'package.json': JSON.stringify({ name: 'ledger', scripts: { test: 'node --test' } }),
  'total.js': source('sum(price)'),
  'total.test.js': testOf('orders add up', 1, 5),
  // This script fails in a database that another checkout has used.
  'schema.sql': 'CREATE TABLE orders (customer int, price int); INSERT INTO orders VALUES (1, 2), (1, 3);\n',
  '.gitea/workflows/test.yml': `on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-latest
    services:
      db:
        image: postgres:16-alpine
        env: {POSTGRES_USER: app, POSTGRES_PASSWORD: secret, POSTGRES_DB: shop}
        ports: ['5432:5432']
    steps:
      - uses: actions/checkout@v4
      - run: psql ${DATABASE} -v ON_ERROR_STOP=1 -f schema.sql
      - run: npm test
`,
};
/** The built-in agent writes one file in a round. So the issue has the fix, and a review has its test. */
const askFor = (path: string, text: string) => `Write the file \`${path}\`:\n\n\`\`\`js\n${text}\`\`\`\n`;

async function createRepository(gitea: Gitea): Promise<void> {
  const path = `/repos/${REPOSITORY}`;
  await gitea.send('POST', '/user/repos', { name: NAME, auto_init: true, default_branch: 'main' });
  // The stack has no runner, so a workflow would stay pending.
  await gitea.send('PATCH', path, WITHOUT_ACTIONS);
  await gitea.send('PUT', `${path}/collaborators/operator`, { permission: 'admin' });
  await gitea.send('POST', `${path}/labels`, { name: 'bzzz-task', color: '#ff6b6b' });
  await gitea.send('POST', `${path}/contents`, {
    files: Object.entries(FILES).map(([file, text]) => ({
      operation: 'create',
      path: file,
      content: btoa(text),
    })),
  });
}

test(
  'an application with PostgreSQL goes from a label to a ready, proven pull request',
  { timeout: 3 * WAIT.timeoutMs },
  async () => {
    await using resources = new AsyncDisposableStack();
    const { gitea, rest } = resources.use(await deployedStack());
    await createRepository(gitea);
    const { id } = await rest.post<{ id: string }>('/api/v1/repositories', { full_name: REPOSITORY });
    resources.defer(async () => void (await rest.send('DELETE', `/api/v1/repositories/${id}`)));
    await until(
      async () =>
        (await rest.get<{ sync_status: string }>(`/api/v1/repositories/${id}`)).sync_status === 'active',
      WAIT,
    );

    const body = askFor('total.js', source('coalesce(sum(price), 0)'));
    await gitea.open(REPOSITORY, { title: 'Fix the total of a new customer', body, labels: ['bzzz-task'] });
    const findPull = async () =>
      (await rest.get<{ items: tasks.TaskView[] }>(`/api/v1/tasks?repository_id=${id}`)).items[0]
        ?.pull_request;
    const { number } = await until(async () => (await findPull()) ?? false, {
      ...WAIT,
      describe: 'a pull request',
    });
    const pull = `/repos/${REPOSITORY}/pulls/${number}`;
    const readText = async () => (await gitea.send<{ body: string }>('GET', pull)).body;
    expect(await readText()).toMatch(/\*\*Passed:\*\*.*\(1 passed\)/);

    const review = askFor('empty.test.js', testOf('a new customer owes 0', 2, 0));
    await gitea.send('POST', `${pull}/reviews`, { event: 'REQUEST_CHANGES', body: review });
    await until(async () => (await readText()).includes('(2 passed)'), {
      ...WAIT,
      describe: 'checks with the new test',
    });
    expect(await readText()).toMatch(/Fails before and passes now.*a new customer owes 0/);
    await until(async () => (await findPull())?.state === 'open', {
      ...WAIT,
      describe: 'a ready pull request',
    });
  },
);
