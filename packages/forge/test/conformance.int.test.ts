import { testConformance } from './conformance.ts';
import { openGiteaWorld } from './gitea-world.ts';

testConformance(openGiteaWorld);
