import { expect, test } from 'vitest';
import { blockingBranches, hasMoved, isWorthRepeating, rejectionReason } from './transfer-problem.ts';

const ADDRESS = "fatal: unable to access 'http://127.0.0.1:8080/git/acme/orders.git/'";
const HOUR_MS = 3_600_000;

test.each([
  {
    name: 'a repository that was renamed a moment ago',
    stderr: `remote: Gitea has moved acme/orders.\n${ADDRESS}: The requested URL returned error: 503`,
    expected: true,
  },
  {
    name: 'a gateway that restarts',
    stderr: `${ADDRESS}: Failed to connect to 127.0.0.1 port 8080 after 0 ms: Couldn't connect to server`,
    expected: true,
  },
  {
    name: 'a connection that ends during a push',
    stderr: 'error: RPC failed; HTTP 502 curl 22 The requested URL returned error: 502',
    expected: true,
  },
  {
    name: 'a laptop that slept during a fetch',
    stderr: 'error: RPC failed; curl 56 GnuTLS recv error (-54): Error in the pull function.',
    expected: true,
  },
  {
    name: 'a rejected agent',
    stderr: `${ADDRESS}: The requested URL returned error: 403`,
    expected: false,
  },
  {
    name: 'a push that is too large for a proxy',
    stderr: 'error: RPC failed; HTTP 413 curl 22 The requested URL returned error: 413',
    expected: false,
  },
  { name: 'a branch that has moved', stderr: ' ! [rejected] a -> a (fetch first)', expected: false },
])('$name: another attempt makes sense: $expected', ({ stderr, expected }) => {
  expect(isWorthRepeating(stderr, 12 * HOUR_MS)).toBe(expected);
  expect(isWorthRepeating(stderr, 24 * HOUR_MS)).toBe(false);
});

test('a rejected push to a protected branch says which rule a person has to add', () => {
  const stderr =
    'remote: \nremote: error:        \nremote: error: Not allowed to push to protected branch whoosh/7-hello        \nremote: error:        \n ! [remote rejected] a -> whoosh/7-hello (pre-receive hook declined)';
  expect(rejectionReason(stderr)).toMatch(/protects the branch `whoosh\/7-hello`.* push to `whoosh\/\*`/);
});

test.each([
  ['(The change is too large (2 MiB).)', 'The change is too large (2 MiB).'],
  ['(pre-receive hook declined)', undefined],
])('people read the reason of a push that was rejected with "%s": %s', (reason, expected) => {
  const stderr = `To http://a/b.git\n ! [remote rejected] a -> whoosh/7-hello ${reason}\nerror: failed to push`;
  expect(rejectionReason(stderr)).toBe(expected);
});

test.each([
  { stderr: ' ! [rejected] a -> whoosh/7-hello (fetch first)', expected: true },
  { stderr: "cannot lock ref 'refs/heads/whoosh/7-hello': is at 1 but expected 2", expected: true },
  {
    stderr:
      "cannot lock ref 'refs/heads/whoosh/7-hello': 'refs/heads/whoosh' exists; cannot create 'refs/heads/whoosh/7-hello'",
    expected: false,
  },
])('other people have pushed after "$stderr": $expected', ({ stderr, expected }) => {
  expect(hasMoved(stderr)).toBe(expected);
});

test('each folder in the name of a branch can be the name of another one', () => {
  expect(blockingBranches('a/b', ['a', 'a/b', 'a/b/c', 'a/bc'])).toEqual(['a', 'a/b/c']);
  expect(blockingBranches('main', ['main'])).toEqual([]);
});
