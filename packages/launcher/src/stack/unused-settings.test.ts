import { expect, test } from 'vitest';
import { unusedSettings } from './unused-settings.ts';

const environment = {
  WHOOSH_GITEA_COMMENTS: null,
  WHOOSH_AGENT_RUNTIME: '${WHOOSH_AGENT_RUNTIME:-swarm}',
  NATS_URL: 'nats://nats:4222',
};

test('names the settings that no service of the stack gets', () => {
  const env = {
    WHOOSH_GITEA_COMMENTS: 'false',
    WHOOSH_AGENT_RUNTIME: 'none',
    WHOOSH_ANTHROPIC_API_KEY: 'hunter2',
    WHOOSH_AGENTS_FILE: 'agents.yaml',
    NATS_URL: 'nats://nats.example.com:4222',
    WHOOSH_DATABASE_URL_FILE: '/run/address',
    WHOOSH_PUBLIC_URL: '',
    PATH: '/bin',
  };
  expect(unusedSettings(env, [{ services: { monitor: { environment } } }])).toEqual([
    'NATS_URL',
    'WHOOSH_DATABASE_URL_FILE',
  ]);
});
