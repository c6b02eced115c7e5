import { expect, test } from 'vitest';
import { overlay, overridden } from './layers.ts';

const GITEA = { WHOOSH_GITEA_BASE_URL: 'https://a', WHOOSH_GITEA_TOKEN_FILE: '/token' };
const PI = { WHOOSH_AGENT: 'pi', WHOOSH_AGENT_MODEL: 'm', WHOOSH_AGENT_PROVIDER: 'google' };

test.each([
  ['the same Gitea keeps its token', GITEA, { WHOOSH_GITEA_BASE_URL: 'https://a' }, GITEA],
  ['another Gitea does not get the token', GITEA, { WHOOSH_GITEA_BASE_URL: 'https://b' }, {}],
  [
    'a value replaces the file of its setting',
    GITEA,
    { WHOOSH_GITEA_TOKEN: 't' },
    { WHOOSH_GITEA_BASE_URL: 'https://a' },
  ],
  [
    'another model server does not get the key',
    { WHOOSH_OPENAI_BASE_URL: 'a', WHOOSH_OPENAI_API_KEY_FILE: '/k' },
    { WHOOSH_OPENAI_BASE_URL: 'b' },
    {},
  ],
  ['the same agent keeps its model', PI, { WHOOSH_AGENT: 'pi' }, PI],
  ['a command replaces an agent with its model and provider', PI, { WHOOSH_AGENT_COMMAND: 'x' }, {}],
])('%s', (_name, base, top, kept) => {
  expect(overlay(base, top)).toEqual({ ...kept, ...top });
});

test('an empty value removes a setting, and it counts as overridden', () => {
  expect(overlay(PI, { WHOOSH_AGENT_MODEL: '' })).not.toHaveProperty('WHOOSH_AGENT_MODEL');
  expect(overridden(PI, { WHOOSH_AGENT_MODEL: '', OTHER: 'x' })).toEqual(['WHOOSH_AGENT_MODEL']);
});
