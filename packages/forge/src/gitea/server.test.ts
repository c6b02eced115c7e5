import { expect, test } from 'vitest';
import { describeServer } from './server.ts';

test.each([
  ['1.22.6', 'Gitea', false],
  ['1.23.8', 'Gitea', false],
  ['1.24.0-rc0', 'Gitea', true],
  ['v1.25.5', 'Gitea', true],
  ['1.26.0+dev-12-g1234567', 'Gitea', true],
  ['development', 'Gitea', false],
  ['7.0.5+gitea-1.21.11', 'Forgejo', false],
  ['13.0.1', 'Forgejo', false],
])('%s is %s, with events for checks: %s', (version, product, checkEvents) => {
  expect(describeServer(version)).toMatchObject({ product, version, capabilities: { checkEvents } });
});

test.each([
  ['1.25.5', [], true],
  ['1.27.0', ['not with this version'], true],
  ['1.23.1', ['no logs', 'polling'], true],
  ['1.22.6', ['no logs', 'polling'], false],
  ['1.21.0', ['tested with Gitea 1.22 to 1.26', 'no logs', 'polling'], false],
  ['11.0.1+gitea-1.22.0', ['tested with Forgejo 13', 'no logs', 'polling'], false],
])('%s has the warnings %j, and limits a sign-in to its scopes: %s', (version, parts, signInScopes) => {
  const warnings = parts.map((part) => expect.stringContaining(part) as string);
  expect(describeServer(version)).toMatchObject({ warnings, capabilities: { signInScopes } });
});
