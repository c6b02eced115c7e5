import { type Sample } from '../../sample.ts';
import { scriptSample } from '../sample-project.ts';

/** Each reporter prints a summary of its own. */
export const SAMPLES: readonly Sample[] = [
  '',
  ' --reporter=verbose',
  ' --reporter=dot --reporter=verbose',
].map((reporters) => scriptSample(`vitest run --globals${reporters}`, { vitest: '3.2.4' }));
