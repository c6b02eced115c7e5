import { describe } from 'vitest';
import { openGiteaWorld } from './gitea-world.ts';
import { testMerging } from './merging-conformance.ts';
import { testMergeStyles } from './people-conformance.ts';

describe('with the quick git hooks and tokens of testkit', () => testMerging(openGiteaWorld));
describe("with Gitea's own git hooks and personal tokens", () =>
  testMerging(() => openGiteaWorld([], { hasOwnServer: true, isQuick: false })));

describe('in each style', () => testMergeStyles(true));
