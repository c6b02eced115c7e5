import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { KNOWN_AGENT_NAMES } from './known-agents.ts';
import { installHint } from './known-agents.ts';
import { AgentProfile } from './profile.ts';
import { type ProfileSettings, readProfiles } from './read-profiles.ts';

const EXAMPLE = readFileSync(new URL('../../../deploy/agents.yaml', import.meta.url), 'utf8');

test.each(KNOWN_AGENT_NAMES)('WHOOSH_AGENT=%s creates a valid profile', (name) => {
  const { profiles, problems } = readProfiles({ WHOOSH_AGENT: name });
  expect(problems).toEqual([]);
  expect(profiles.map((profile) => AgentProfile.parse(profile).id)).toEqual([name]);
  const [profile] = profiles;
  expect(profile?.capabilities).toEqual(['*']);
  expect(installHint({ command: profile?.command ?? [] })).toEqual(expect.any(String));
  const texts = JSON.stringify([profile?.variables, profile?.files]);
  expect(texts.includes('{model_token}')).toBe(profile?.provider !== null);
});

test('without settings there is no profile', () => {
  expect(readProfiles({})).toEqual({ profiles: [], problems: [], warnings: [] });
  expect(readProfiles({ WHOOSH_AGENT: ' ' }, EXAMPLE)).toEqual({ profiles: [], problems: [], warnings: [] });
});

test.each<{ name: string; settings: ProfileSettings; expected: Partial<AgentProfile> }>([
  {
    name: 'a command with ACP',
    settings: { WHOOSH_AGENT_COMMAND: './bin/My-Agent --acp "two words"' },
    expected: {
      id: 'my-agent',
      command: ['./bin/My-Agent', '--acp', 'two words'],
      protocol: 'acp',
      provider: null,
    },
  },
  {
    name: 'a command that gets its prompt as an argument',
    settings: { WHOOSH_AGENT_COMMAND: 'script {prompt_file}', WHOOSH_AGENT: 'mine' },
    expected: { id: 'mine', protocol: 'command' },
  },
  {
    name: 'a command with a provider gets the usual variables',
    settings: { WHOOSH_AGENT_COMMAND: 'x', WHOOSH_AGENT_PROVIDER: 'openai' },
    expected: {
      provider: 'openai',
      variables: { OPENAI_BASE_URL: '{model_url}/v1', OPENAI_API_KEY: '{model_token}' },
    },
  },
  {
    name: 'the login of the operator keeps the variables of the relay away',
    settings: { WHOOSH_AGENT: 'codex', WHOOSH_AGENT_LOGIN: 'operator' },
    expected: { login: 'operator', variables: {}, files: {} },
  },
])('$name', ({ settings, expected }) => {
  const { profiles, problems } = readProfiles(settings);
  expect(problems).toEqual([]);
  expect(profiles).toEqual([expect.objectContaining(expected)]);
});

test('the model of the setting reaches the agent', () => {
  const { profiles } = readProfiles({ WHOOSH_AGENT: 'pi', WHOOSH_AGENT_MODEL: 'm-1' });
  expect(profiles[0]?.files['.pi/agent/settings.json']).toContain('"defaultModel":"m-1"');
});

test('the examples in the file are valid', () => {
  const examples = EXAMPLE.replace('agents: []', 'agents:').replaceAll(/^#( {2}.*)$/gm, '$1');
  const { profiles, problems } = readProfiles({ WHOOSH_AGENT: 'mine' }, examples);
  expect(problems).toEqual([]);
  expect(profiles.map(({ id }) => id)).toEqual([
    'mine',
    'claude',
    'quick',
    'subscription',
    'security',
    'script',
  ]);
  expect(profiles.at(-1)).toMatchObject({ protocol: 'command' });
  expect(profiles[2]).toMatchObject({ limits: { turn_minutes: 10, task_minutes: 60 }, agents_max: 2 });
});

test.each<{ name: string; settings?: ProfileSettings; file?: string; problem: RegExp }>([
  { name: 'an unknown agent', settings: { WHOOSH_AGENT: 'claud' }, problem: /^WHOOSH_AGENT names no known/ },
  {
    name: 'a provider that the agent cannot call',
    settings: { WHOOSH_AGENT: 'claude', WHOOSH_AGENT_PROVIDER: 'openai' },
    problem: /cannot call the provider openai. Possible: anthropic/,
  },
  {
    name: 'an unknown provider',
    settings: { WHOOSH_AGENT: 'pi', WHOOSH_AGENT_PROVIDER: 'x' },
    problem: /^WHOOSH_AGENT_PROVIDER: /,
  },
  { name: 'broken YAML', file: 'agents: [', problem: /is not valid YAML/ },
  { name: 'another key', file: 'agent: []', problem: /needs a list "agents"/ },
  { name: 'an unknown field', file: 'agents: [{id: pi, colour: red}]', problem: /agents\[0\].*colour/ },
  { name: 'no command', file: 'agents: [{id: mine}]', problem: /needs a "command"/ },
  { name: 'an id twice', file: 'agents: [{id: pi}, {id: pi}]', problem: /agents\[1\]: the id pi is used/ },
  {
    name: 'a wrong limit',
    file: 'agents: [{id: pi, limits: {turn_minutes: -1}}]',
    problem: /agents\[0\]\.limits\.turn_minutes: /,
  },
])('reports $name', ({ settings = {}, file, problem }) => {
  expect(readProfiles(settings, file).problems).toEqual([expect.stringMatching(problem)]);
});

test('a profile with an error does not remove the others', () => {
  const { profiles } = readProfiles({}, 'agents: [{id: mine}, {id: pi}]');
  expect(profiles.map(({ id }) => id)).toEqual(['pi']);
});
