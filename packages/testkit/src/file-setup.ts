/** Runs before each file of the tests with servers. */
import { flushCompileCache } from 'node:module';
import { afterAll, beforeAll } from 'vitest';
import { takeTimeUse } from './time-use.ts';

// Node would store what it has compiled only at the end of this worker, and the other workers would compile the same modules.
beforeAll(() => flushCompileCache());
afterAll(({}, file) => void Object.assign(file.meta, { timeUse: takeTimeUse() }));
