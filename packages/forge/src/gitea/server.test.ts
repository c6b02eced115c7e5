import { expect, test } from 'vitest';
import { describeServer } from './server.ts';

const ALL = ['checkEvents', 'jobLogs', 'signInScopes'] as const;

test.each([
  ['Gitea', '1.21.0', [], ['not tested', 'no logs', 'polling']],
  ['Gitea', 'development', [], ['not tested', 'no logs', 'polling']],
  ['Gitea', '1.22.6', [], ['no logs', 'polling']],
  ['Gitea', '1.23.8', ['signInScopes'], ['no logs', 'polling']],
  ['Gitea', '1.24.0-rc0', ['checkEvents', 'signInScopes'], ['no logs']],
  ['Gitea', 'v1.25.5', ALL, []],
  ['Gitea', '1.28.0+dev-12-g1234567', ALL, []],
  ['Gitea', '28.0.0', ALL, []],
  ['Gitea', '31.2.0', ALL, ['like Gitea 28']],
  ['Forgejo', '1.21.11-1', [], ['not tested', 'no logs', 'polling']],
  ['Forgejo', '15.0.1+gitea-1.22.0', [], ['no logs', 'polling']],
  ['Forgejo', '16.0.5', ['jobLogs'], ['polling']],
  ['Forgejo', '28.0.0', ['jobLogs'], ['like Forgejo 17', 'polling']],
] as const)('%s %s has %j, and the warnings %j', (product, version, names, parts) => {
  const { capabilities, warnings } = describeServer(version, product);
  expect(ALL.filter((name) => capabilities[name])).toEqual(names);
  expect(warnings).toEqual(parts.map((part) => expect.stringContaining(part) as string));
});
