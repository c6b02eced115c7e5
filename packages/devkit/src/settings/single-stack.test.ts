import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@whoosh/servers/paths';
import { expect, test } from 'vitest';
import { deriveSingleStack } from './single-stack.ts';

const STACK = readFileSync(join(repositoryRoot, 'deploy/stack.yml'), 'utf8');

test('a new line of stack.yml reaches the stack of one machine', () => {
  const added = '\n  monitor:\n    user: nobody\n';
  expect(deriveSingleStack(STACK.replace('\n  monitor:\n', added))).toContain(added);
});

test('a difference that no longer finds its place is an error', () => {
  expect(() => deriveSingleStack(STACK.replace(', raft_secret]', ', raft_secret, other]'))).toThrow(
    'raft_secret',
  );
});
