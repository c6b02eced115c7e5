import { expect, test } from 'vitest';
import { bubblewrapAdvice } from './bubblewrap-advice.ts';

const APPARMOR = { '/proc/sys/kernel/apparmor_restrict_unprivileged_userns': '1' };

test.each<[Record<string, string>, string]>([
  [{ ...APPARMOR, '/run/systemd/container': 'lxc' }, 'needs nesting'],
  [{ ...APPARMOR, '/.dockerenv': '' }, 'outside of the container'],
  [APPARMOR, 'profile whoosh-bwrap /bin/bwrap'],
  [{ '/proc/sys/kernel/unprivileged_userns_clone': '0' }, '`sysctl kernel.unprivileged_userns_clone=1`'],
  [{ '/proc/sys/user/max_user_namespaces': '0' }, '`sysctl user.max_user_namespaces=15000`'],
  [{ '/proc/sys/user/max_user_namespaces': '9000' }, 'found no cause'],
])('a machine with %j is told: %s', (files, advice) => {
  expect(bubblewrapAdvice('/bin/bwrap', (path) => files[path])).toContain(advice);
});
