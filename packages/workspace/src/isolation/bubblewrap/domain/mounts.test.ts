import { expect, test } from 'vitest';
import { type Mount, sandboxArguments } from './mounts.ts';

const mountsOf = (...mounts: Mount[]) =>
  sandboxArguments(mounts, new Map([['/bin', 'usr/bin']]))
    .join(' ')
    .match(/--(?:ro-bind-try|bind) \S+ \S+|--tmpfs \S+/g);

test('a private folder in a readable one is covered, and only its wanted parts come back', () => {
  expect(
    mountsOf(
      { path: '/usr/src/whoosh/packages', access: 'read' },
      { path: '/usr/src/whoosh', access: 'hide' },
      { path: '/srv/ada', access: 'hide' },
      { path: '/usr/lib', access: 'read' },
      { path: '/bin/sh', access: 'read' },
      { path: '/usr', access: 'read' },
    ),
  ).toEqual([
    '--ro-bind-try /usr /usr',
    '--tmpfs /usr/src/whoosh',
    '--ro-bind-try /usr/src/whoosh/packages /usr/src/whoosh/packages',
  ]);
});

test('a path below a replaced folder is mounted after it', () => {
  expect(
    mountsOf(
      { path: '/tmp/work/checkout', access: 'write' },
      { path: '/tmp/tools', access: 'read' },
      { path: '/tmp', access: 'write', source: '/new' },
    ),
  ).toEqual([
    '--bind /new /tmp',
    '--ro-bind-try /tmp/tools /tmp/tools',
    '--bind /tmp/work/checkout /tmp/work/checkout',
  ]);
});
