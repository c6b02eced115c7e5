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
