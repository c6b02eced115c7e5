/** What real coding agents send: each uses its own catalogue of models, and makes no call that the task does not need. */
import { existsSync } from 'node:fs';
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expectedCall } from '@whoosh/agent-profiles';
import { readProfiles } from '@whoosh/agent-profiles/read';
import {
  type Answer,
  type ProviderCall,
  startTestProvider,
  type TestAgentName,
  until,
} from '@whoosh/testkit';
import { assert, expect, test } from 'vitest';
import { startHost } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { AGENTS, DONE, FINAL, hostOptions, PATIENT, TASK, writesHello } from './real-agents.ts';
import { workingBubblewrap } from '@whoosh/servers';

/** A red square of 32 pixels. */
const PICTURE = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAACAAAAAgCAIAAAD8GO2jAAAAJ0lEQVR42u3NsQkAAAjAsP7/tF7hIASyp6lTCQQCgUAgEAgEgi/BAjLD/C5w/SM9AAAAAElFTkSuQmCC',
  'base64',
);
/** How the four APIs mark an image. */
const IMAGE = /"(?:media_type|mimeType)":\s*"image\/|data:image\/\w+;base64,/;

/** aider has no tools: it sends an image that the task names. */
const VIEWS: Readonly<Record<TestAgentName, ((path: string) => Answer) | undefined>> = {
  claude: (file_path) => ({ tool: 'Read', input: { file_path } }),
  codex: (path) => ({
    tool: 'exec',
    input: `image(await tools.view_image(${JSON.stringify({ path })}))`,
  }),
  gemini: (file_path) => ({ tool: 'read_file', input: { file_path } }),
  qwen: (file_path) => ({ tool: 'read_file', input: { file_path } }),
  opencode: (filePath) => ({ tool: 'read', input: { filePath } }),
  pi: (path) => ({ tool: 'read', input: { path } }),
  openhands: (path) => ({ tool: 'file_editor', input: { command: 'view', path, security_risk: 'LOW' } }),
  aider: undefined,
};

interface Entry {
  readonly id: TestAgentName;
  readonly provider?: string;
  readonly model?: string;
  readonly api?: string;
}

/** Gemini CLI asks a small model which of its models should do the work. */
const isRouting = ({ api, text }: ProviderCall): boolean =>
  api === 'gemini' && text.includes('complexity_score');
const ROUTE: Answer = { text: '{"complexity_reasoning":"hard","complexity_score":100}' };

/** Lets the agent write `hello.txt`, checks the result and each call, and returns the calls. */
async function work(entry: Entry, { viewsPicture = false, isLocal = false }): Promise<ProviderCall[]> {
  const { profiles, problems } = readProfiles({}, JSON.stringify({ agents: [entry] }));
  const [profile] = profiles;
  assert(profile?.provider, problems.join());
  const view = viewsPicture ? VIEWS[entry.id] : undefined;
  const write = writesHello(entry.id);
  const moves: (() => Answer | undefined)[] = [
    () => view?.(join(host.folder, 'checkout/red.png')),
    () => ({ shell: 'echo hello > hello.txt' }),
  ];
  await using provider = await startTestProvider({
    ...(isLocal && { models: [entry.model ?? ''] }),
    answer(call): Answer {
      if (isRouting(call)) return ROUTE;
      if (view === undefined) return write(call);
      // OpenHands sends text and image as two results, so the step does not count the calls.
      return moves.shift()?.() ?? FINAL;
    },
  });
  await using gateway = await TestGateway.start(
    { ...TASK, body: viewsPicture ? `${TASK.body} Look at red.png first.` : TASK.body },
    { 'README.md': '# Shop\n', 'red.png': PICTURE },
  );
  gateway.modelUrl = provider.url;
  await using host = await startHost(gateway, { ...(await hostOptions(entry.id)), profile });
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });

  expect(provider.rejections).toEqual([]);
  expect(gateway.results[0]).toMatchObject({ ...DONE, agent: entry.id });
  const { branch } = gateway.task;
  expect(gateway.read(branch, 'hello.txt')).toBe('hello\n');
  // The commit has nothing that the agent writes for itself.
  expect(gateway.git('ls-tree', '-r', '--name-only', branch)).toBe('README.md\nhello.txt\nred.png');
  const calls = provider.calls.filter((call) => !isRouting(call));
  const expected = expectedCall(profile, profile.provider);
  expect(calls.map(({ api, model }) => ({ api, model }))).toEqual(
    Array.from({ length: view === undefined ? 2 : 3 }, () => expected),
  );
  expect(provider.calls.length - calls.length).toBeLessThanOrEqual(1);
  return calls;
}

const selected = (entries: readonly Entry[]): Entry[] => entries.filter(({ id }) => AGENTS.includes(id));

test.each(
  selected([
    ...AGENTS.map((id) => ({ id })),
    { id: 'pi', provider: 'anthropic' },
    { id: 'pi', provider: 'google' },
    { id: 'opencode', provider: 'anthropic' },
    { id: 'opencode', provider: 'google' },
    { id: 'opencode', provider: 'anthropic', model: 'claude-opus-5-5' },
  ]),
)('%j shows an image to its model, writes the file, and makes no other call', async (entry) => {
  const calls = await work(entry, { viewsPicture: true });
  expect(calls.some(({ text }) => IMAGE.test(text))).toBe(true);
  for (const { body, tools } of calls) {
    expect(body).not.toHaveProperty('service_tier');
    expect(body).not.toHaveProperty('reasoning.mode');
    expect(body).not.toHaveProperty('reasoning.effort', 'none');
    expect(tools.filter((tool) => /web_?search|google_?search/i.test(tool))).toEqual([]);
  }
});

// Gemini CLI has no local server, and Codex speaks only the Responses API.
test.each<Entry & { called: string }>(
  (
    [
      { id: 'claude', model: 'qwen3:8b', called: 'messages' },
      { id: 'codex', model: 'qwen3:8b', called: 'responses' },
      { id: 'qwen', model: 'qwen3:8b', called: 'chat' },
      { id: 'pi', model: 'qwen3:8b', called: 'chat' },
      { id: 'opencode', model: 'anthropic/claude-opus-5.5', called: 'chat' },
      { id: 'openhands', model: 'qwen3:8b', called: 'chat' },
      { id: 'aider', model: 'qwen3:8b', called: 'chat' },
    ] as const
  ).filter(({ id }) => AGENTS.includes(id)),
)('$id calls $model, which its catalogue lacks, through $called', async ({ called, ...entry }) => {
  const [call] = await work(entry, { isLocal: true });
  expect(call).toMatchObject({ api: called, model: entry.model });
});

test.each(
  selected([
    { id: 'pi', model: 'gpt-5.4', api: 'chat' },
    { id: 'opencode', model: 'gpt-4.1', api: 'chat' },
    { id: 'openhands', model: 'gpt-5.4', api: 'chat' },
  ]),
)('$id calls $model of its catalogue through Chat Completions when the profile says so', async (entry) => {
  const [call] = await work(entry, {});
  expect(call).toMatchObject({ api: 'chat', model: entry.model });
});

test.each(selected([{ id: 'opencode', model: 'gpt-6.2-sol' }]))(
  '$id calls $model, which is newer than its catalogue, as OpenAI demands',
  async (entry) => {
    const [call] = await work(entry, {});
    expect(call).toMatchObject({ api: 'responses', model: entry.model });
  },
);

/** The settings of an operator who has another default model and lets the agent do everything. */
const OPERATOR_FILES: Readonly<Record<string, (url: string) => Readonly<Record<string, object>>>> = {
  pi: (baseUrl) => ({
    '.pi/agent/models.json': { providers: { anthropic: { baseUrl, apiKey: 'own' } } },
    '.pi/agent/settings.json': { defaultProvider: 'anthropic', defaultModel: 'claude-opus-5-5' },
  }),
  opencode: (url) => ({
    '.config/opencode/opencode.json': {
      model: 'anthropic/claude-opus-5-5',
      permission: 'allow',
      agent: { build: { permission: 'allow' } },
      provider: { anthropic: { options: { baseURL: `${url}/v1`, apiKey: 'own' } } },
    },
  }),
};

test.each(
  AGENTS.filter((name) => name in OPERATOR_FILES).flatMap((name) => [
    [name, 'off'] as const,
    [name, 'on'] as const,
  ]),
)(
  "with the operator's login, %s calls the model of the profile and still asks, with the sandbox %s",
  async (name, mode) => {
    await using home = await mkdtempDisposable(join(tmpdir(), 'whoosh-operator-'));
    const outside = join(home.path, 'outside.txt');
    const moves: Answer[] = [{ shell: `echo no > ${outside}` }, { shell: 'echo hello > hello.txt' }];
    await using provider = await startTestProvider({ key: 'own', answer: () => moves.shift() ?? FINAL });
    const model = 'claude-sonnet-5-5';
    const options = await hostOptions(name, { WHOOSH_AGENT_LOGIN: 'operator', WHOOSH_AGENT_MODEL: model });
    const settings = Object.entries(OPERATOR_FILES[name]?.(provider.url) ?? {});
    // The files of the profile keep opencode from downloading packages into this folder.
    const files = [
      ...Object.entries(options.profile.files).filter(([path]) => path.startsWith('.config/')),
      ...settings.map(([path, content]) => [path, JSON.stringify(content)] as const),
    ];
    for (const [path, content] of files) {
      await mkdir(dirname(join(home.path, path)), { recursive: true });
      await writeFile(join(home.path, path), content);
    }
    await using gateway = await TestGateway.start(TASK);
    const sandbox = mode === 'on' && {
      WHOOSH_SANDBOX: mode,
      WHOOSH_SANDBOX_PROGRAM: await workingBubblewrap({ env: process.env, print: () => undefined }),
      WHOOSH_SANDBOX_PORTS: new URL(provider.url).port,
      WHOOSH_AGENT_EGRESS: 'none',
    };
    await using host = await startHost(gateway, {
      ...options,
      env: { ...options.env, HOME: home.path, ...sandbox },
    });
    await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
    expect(provider.rejections).toEqual([]);
    expect(gateway.results[0]).toMatchObject(DONE);
    expect(provider.calls.map((call) => call.model)).toEqual([model, model, model]);
    expect(existsSync(outside)).toBe(false);
  },
);
