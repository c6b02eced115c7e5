import { openGiteaWorld } from './gitea-world.ts';
import { testPlanning } from './planning-conformance.ts';

testPlanning(openGiteaWorld);
