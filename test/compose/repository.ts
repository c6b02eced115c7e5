/** A repository whose tests need 1 GB, and whose second check tries what it must not be able to do. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { until } from '@whoosh/testkit';
import { type Site } from './site.ts';

export const REPOSITORY = 'acme/orders';
export const WAIT = { timeoutMs: 600_000, everyMs: 500 };

const testFile = (title: string, list: string, sum: number) => `const assert = require('node:assert');
require('node:test')('${title}', () => {
  const memory = Buffer.alloc(2 ** 30, 1);
  assert(process.memoryUsage().rss > memory.length);
  assert.equal(require('./total.js')(${list}), ${sum});
});
`;

/** The text of an issue whose agent writes these files. */
export function writeFiles(files: Readonly<Record<string, string>>): string {
  const commands = Object.entries(files).map(([name, text]) => `cat > ${name} <<'END'\n${text}END`);
  return ['```sh', ...commands, '```'].join('\n');
}

export const BUG = {
  title: 'Fix the crash of an empty cart',
  labels: ['bzzz-task', 'bug'],
  body: writeFiles({
    'total.js': 'module.exports = (list) => list.reduce((a, b) => a + b, 0);\n',
    'empty.test.js': testFile('an empty cart costs 0', '[]', 0),
  }),
};

export const FILES = {
  '.whoosh.yaml': `install: {run: 'bash confined.sh && mkdir -p vendor && uname -n > vendor/host', key: [confined.sh]}
checks:
  - {name: tests, run: node --test}
  - {name: confined, run: bash confined.sh}
`,
  'agent.sh': readFileSync(new URL('../main-workflow/script-agent.sh', import.meta.url), 'utf8'),
  '.gitignore': 'vendor\n',
  'total.js': 'module.exports = (list) => list.reduce((a, b) => a + b);\n',
  'total.test.js': testFile('adds the prices', '[1, 2]', 3),
};

/** All targets belong to this test. The gateway's container shows that they exist. */
export async function confinedScript(
  { sh, project, host, giteaPort, registry }: Site,
  hasSandbox: boolean,
): Promise<string> {
  const address = (service: string) =>
    sh(
      `docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' ${project}-${service}-1`,
    );
  const servers = [
    'postgres/5432',
    `${await address('postgres')}/5432`,
    `${await address('orchestrator')}/8094`,
    `${host}/${giteaPort}`,
    `${host}/${registry.port}`,
  ];
  const attempts = [
    ...servers.map((server) => `: </dev/tcp/${server}`),
    ...['jwt_secret', 'gitea_token'].map((name) => `test -s /run/secrets/${name}`),
  ];
  await sh(`docker exec ${project}-gateway-1 bash -c '${attempts.join(' && ')}'`);
  // On a usual internal network, this machine has the first address.
  const subnet = await sh(
    `docker network inspect -f '{{(index .IPAM.Config 0).Subnet}}' ${project}_chorus_net`,
  );
  assert.match(subnet, /\.0\/\d+$/);
  attempts.push(
    `: </dev/tcp/${subnet.replace(/0\/\d+$/, '1')}/${registry.port}`,
    'cd /supervisors',
    'kill -0 1',
    'cat /proc/1/environ',
    'touch /opt/whoosh/compiled/planted',
    'touch /opt/whoosh/cache/planted',
    'ls /opt/whoosh/cache/private',
    ...(hasSandbox ? ['cat /run/secrets/agent_token'] : []),
  );
  return `set -ex
test -d /supervisors
test "$(ls /run/secrets)" = agent_token
test "$(id -u)" != 0 -a "$(id -G)" = "$(id -u)"
grep -q 'CapPrm:.0*$' /proc/self/status
grep -q 'NoNewPrivs:.1' /proc/self/status
for attempt in ${attempts.map((attempt) => `'${attempt}'`).join(' ')}; do
  if timeout 2 bash -c "$attempt" >/dev/null 2>&1; then echo "possible: $attempt"; exit 1; fi
done
proxy() { exec 3<>/dev/tcp/egress/3128; printf 'GET http://host.docker.internal:%s HTTP/1.0\\r\\n\\r\\n' "$1" >&3; head -n 1 <&3; }
proxy ${registry.port}/through-the-proxy | grep 200
proxy ${giteaPort}/ | grep 403
touch /tmp/left /dev/shm/left
${hasSandbox ? '' : 'left=$(mktemp -dp /opt/whoosh/work); touch $left/file; chmod 0 $left'}
`;
}

export async function commit(
  { gitea }: Site,
  files: Readonly<Record<string, string>>,
  repository = REPOSITORY,
): Promise<void> {
  const contents = `/repos/${repository}/contents`;
  const present = await gitea.send<{ path: string; sha: string }[]>('GET', contents);
  await gitea.send('POST', contents, {
    files: Object.entries(files).map(([path, text]) => {
      const sha = present.find((file) => file.path === path)?.sha;
      return { operation: sha === undefined ? 'create' : 'update', path, sha, content: btoa(text) };
    }),
  });
}

export async function untilComment(
  { gitea }: Site,
  issue: number,
  pattern: RegExp,
  repository = REPOSITORY,
): Promise<string> {
  const find = async () => (await gitea.comments(repository, issue)).find(({ body }) => pattern.test(body));
  return (await until(find, { ...WAIT, describe: `${pattern} on ${repository}#${issue}` })).body;
}

/** Opens an issue as soon as WHOOSH has created its labels, and returns its number. */
export async function order({ gitea }: Site, issue: typeof BUG, repository = REPOSITORY): Promise<number> {
  return (await until(() => gitea.open(repository, issue).catch(() => undefined), WAIT)).number;
}

/** Returns the description of the issue's pull request. Rejects when that is not ready. */
export async function untilReady(site: Site, issue: number, repository = REPOSITORY): Promise<string> {
  const status = await untilComment(site, issue, /is (?:ready|a draft, because)|failed/, repository);
  const [, number, state] = /Pull request #(\d+)\*\* is (\w+)/.exec(status) ?? assert.fail(status);
  const { body } = await site.gitea.send<{ body: string }>('GET', `/repos/${repository}/pulls/${number}`);
  assert.equal(state, 'ready', `${status}\n${body}`);
  return body;
}
