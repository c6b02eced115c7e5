import { openGiteaWorld } from './gitea-world.ts';
import { testMerging } from './merging-conformance.ts';

testMerging(openGiteaWorld);
