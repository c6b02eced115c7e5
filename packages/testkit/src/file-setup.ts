/** Runs before each file of the tests with servers. */
import { afterAll } from 'vitest';
import { takeTimeUse } from './time-use.ts';

afterAll(({}, file) => void Object.assign(file.meta, { timeUse: takeTimeUse() }));
