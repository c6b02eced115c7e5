/** A repository in Lua, which no image has. It has an own image, and its install needs a secret. */
import { execFileSync } from 'node:child_process';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { jetstreamManager } from '@nats-io/jetstream';
import { type environments, type tasks, type transcripts } from '@whoosh/contracts';
import { dockerCommand } from '@whoosh/launcher';
import { sha256Hex } from '@whoosh/stdx';
import { until } from '@whoosh/testkit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { pushHistory } from '../bench/tasks/generated-history.ts';
import { deploymentsOf, teamsOf } from '../main-workflow/main-workflow.ts';
import { type DeployedStack, deployedStack } from './deployed-stack.ts';

const REPOSITORY = 'acme/storefront';
/** `run.ts` allows it. */
const IMAGE = 'local/own/lua:1';
const SECRET = 'licence-5f1c9a7e';
const TASK_MS_MAX = 300_000;
/** For measurements: this many generated commits make the repository large. */
const HISTORY = Number(process.env['HISTORY'] ?? 0);

const rules = (image: string) => `
image: ${image}
tools: [lua=5.4]
secrets: [LICENCE]
install: {run: sh install.sh, key: [install.sh]}
setup: sh separate.sh
checks:
  - {name: tests, run: lua test.lua}
  - {name: own image, run: 'test "$SDK_NAME" = own && ! command -v node && git lfs version'}
  - {name: no secret, run: 'test -z "$LICENCE" && sh separate.sh'}
  - {name: installed elsewhere, run: 'test -s vendor/host && test "$(cat vendor/host)" != "$(uname -n)"'}
  - {name: partial clone, run: 'git rev-list --objects --missing=print origin/main | grep "^?"'}
`;
const FILES = {
  '.gitignore': 'vendor\n',
  'test.lua': `assert(dofile('vendor/total.lua')({ 1, 2 }) == 3)\n`,
  // The install, the setup in the agent's checkout and a check run it.
  'separate.sh': `test -s /run/secrets/agent_token && test -d /opt/whoosh/work/cache || exit 1
for attempt in 'cat /run/secrets/agent_token' 'cat /proc/1/environ' 'kill -0 1' 'touch /opt/whoosh/work/cache/planted'; do
  if $attempt >/dev/null 2>&1; then echo "possible: $attempt"; exit 1; fi
done
grep -q 'CapBnd:.0*$' /proc/self/status
`,
  'install.sh': `set -e
test "$(printf %s "$LICENCE" | sha256sum)" = '${sha256Hex(SECRET)}  -'
sh separate.sh
mkdir -p vendor
uname -n > vendor/host
lua -e 'print("return function(list) return list[1] + list[2] end")' > vendor/total.lua
`,
};

let stack: DeployedStack;
let id: string;

beforeAll(async () => {
  stack = await deployedStack();
  const folder = join(import.meta.dirname, 'images');
  const { NODE_IMAGE: node = '', WHOOSH_AGENT_IMAGE: agent = '' } = process.env;
  const build = ['build', '--network', 'host', '--file', join(folder, 'own.Dockerfile'), '--tag', IMAGE];
  await dockerCommand(
    stack.docker,
    [...build, '--build-arg', `NODE_IMAGE=${node}`, '--build-arg', `AGENT_IMAGE=${agent}`, folder],
    { env: { ...process.env, DOCKER_BUILDKIT: '1' }, timeoutMs: TASK_MS_MAX },
  );
  if (HISTORY > 0) {
    await using clone = await mkdtempDisposable(join(tmpdir(), 'whoosh-history-'));
    execFileSync('git', ['clone', '--quiet', stack.gitea.cloneUrl(REPOSITORY), clone.path]);
    await pushHistory(clone.path, HISTORY);
  }
  // The first version of this file is the one that a partial clone leaves out.
  await commit({ ...FILES, '.whoosh.yaml': '# Empty\n' });
  await commit({ '.whoosh.yaml': rules(IMAGE) });
  ({ id } = await stack.rest.post<{ id: string }>('/api/v1/repositories', { full_name: REPOSITORY }));
  const status = async () =>
    (await stack.rest.get<{ sync_status: string }>(`/api/v1/repositories/${id}`)).sync_status;
  await until(async () => (await status()) === 'active', { timeoutMs: 60_000, everyMs: 250 });
  const stored = await stack.rest.send('PUT', `/api/v1/repositories/${id}/secrets/LICENCE`, {
    value: SECRET,
  });
  if (stored.status !== 200) throw new Error(`The secret was not stored: ${stored.error}`);
}, 2 * TASK_MS_MAX);
afterAll(async () => {
  await stack?.rest.send('DELETE', `/api/v1/repositories/${id}`);
  await stack?.[Symbol.asyncDispose]();
});

async function commit(files: Readonly<Record<string, string>>): Promise<void> {
  const contents = `/repos/${REPOSITORY}/contents`;
  const present = await stack.gitea.send<{ path: string; sha: string }[]>('GET', contents);
  await stack.gitea.send('POST', contents, {
    files: Object.entries(files).map(([path, text]) => {
      const sha = present.find((file) => file.path === path)?.sha;
      return { operation: sha === undefined ? 'create' : 'update', path, sha, content: btoa(text) };
    }),
  });
}

async function findPrompt(agentId: string): Promise<transcripts.TranscriptEntry | undefined> {
  const { streams } = await jetstreamManager(stack.nats);
  for (let seq = 1; ;) {
    const next = { seq, next_by_subj: `whoosh.v1.transcript.${agentId}` };
    const message = await streams.getMessage('WHOOSH_TRANSCRIPTS', next);
    if (message === null) return undefined;
    const prompt = message.json<transcripts.Transcript>().entries.find(({ kind }) => kind === 'prompt');
    if (prompt !== undefined) return prompt;
    seq = message.seq + 1;
  }
}

/** Opens an issue, and waits for the result of its agent. `promptMs` is the time from the label to the agent's first prompt. */
async function runTask(name: string) {
  const labelledAt = Date.now();
  const body = `Add the file \`${name}.lua\`:\n\n\`\`\`lua\nreturn '${name}'\n\`\`\`\n`;
  const { number } = await stack.gitea.open(REPOSITORY, {
    title: `Add ${name}`,
    body,
    labels: ['bzzz-task'],
  });
  const find = async () =>
    (await stack.rest.get<{ items: tasks.TaskView[] }>(`/api/v1/tasks?repository_id=${id}&number=${number}`))
      .items[0];
  const task = await until(
    async () => {
      const found = await find();
      return found?.result != null && found;
    },
    { timeoutMs: TASK_MS_MAX, everyMs: 500, describe: `a result for ${name}` },
  );
  const [team] = await teamsOf(stack, task.id);
  const executor = (await deploymentsOf(stack, team?.id ?? '')).find(({ role }) => role === 'executor');
  const prompt = await findPrompt(executor?.agent_id ?? '');
  return { task, find, image: executor?.image, promptMs: prompt && Date.parse(prompt.at) - labelledAt };
}

test(
  'two tasks pass their checks in the own image, and share one install that had the secret',
  async () => {
    for (const name of ['first', 'second']) {
      const { task, find, image, promptMs = Number.NaN } = await runTask(name);
      expect([task.result?.outcome, task.result?.reason, image]).toEqual(['done', null, IMAGE]);
      console.log(`The ${name} task: ${(promptMs / 1_000).toFixed(1)} s from label to agent`);
      const { number } = await until(async () => (await find())?.pull_request ?? false, {
        timeoutMs: 60_000,
        everyMs: 250,
      });
      const { body } = await stack.gitea.send<{ body: string }>(
        'GET',
        `/repos/${REPOSITORY}/pulls/${number}`,
      );
      expect(body).toContain(
        '**Passed:** `tests`, `own image`, `no secret`, `installed elsewhere`, `partial clone`',
      );
    }
    const runs = await stack.rest.get<{ items: environments.RunSummary[] }>(
      `/api/v1/repositories/${id}/runs`,
    );
    expect(runs.items.filter(({ status }) => status === 'passed')).toMatchObject([{ kind: 'install' }]);
  },
  2 * TASK_MS_MAX,
);

test(
  'the code of a fork runs in a container without the secret, and its fix is a suggestion',
  async () => {
    const { gitea } = stack;
    const check = 'test -f theirs.txt && test -z "$LICENCE" && test ! -e vendor';
    await commit({
      '.whoosh.yaml': `secrets: [LICENCE]\ninstall: 'test -z "$LICENCE" || mkdir vendor'\nchecks: [{name: theirs, run: '${check}'}]\n`,
    });
    const fork = await gitea.send<{ full_name: string }>('POST', `/repos/${REPOSITORY}/forks`, {});
    await gitea.send('POST', `/repos/${fork.full_name}/contents/theirs.txt`, {
      content: btoa('theirs\n'),
      new_branch: 'theirs',
    });
    const { number, head } = await gitea.send<{ number: number; head: { sha: string } }>(
      'POST',
      `/repos/${REPOSITORY}/pulls`,
      {
        title: 'From a fork',
        head: `${fork.full_name.split('/')[0]}:theirs`,
        base: 'main',
      },
    );
    const body = "@whoosh fix this. Add the file `fix.lua`:\n\n```lua\nreturn 'fix'\n```\n";
    await gitea.send('POST', `/repos/${REPOSITORY}/issues/${number}/comments`, { body });
    const findEnd = async () =>
      (await gitea.comments(REPOSITORY, number)).find((one) =>
        /^\*\*(?:Suggestion|Not|The work)/.test(one.body),
      );
    const comment = await until(findEnd, { timeoutMs: TASK_MS_MAX, everyMs: 500 });
    expect(comment.body).toMatch(new RegExp(`for commit ${head.sha}[^]*Passed[^]*theirs[^]*\\+return 'fix'`));
  },
  2 * TASK_MS_MAX,
);

test('an image that is not on the list is refused with a comment, before the agent gets a prompt', async () => {
  await commit({ '.whoosh.yaml': rules('local/own-too/lua:1') });
  const { task, promptMs } = await runTask('third');
  expect([task.result?.outcome, promptMs]).toEqual(['failed', undefined]);
  const comments = () => stack.gitea.comments(REPOSITORY, task.number ?? 0);
  await until(async () => (await comments()).some(({ body }) => body.includes('WHOOSH_REPOSITORY_IMAGES')), {
    timeoutMs: 60_000,
    everyMs: 500,
  });
});
