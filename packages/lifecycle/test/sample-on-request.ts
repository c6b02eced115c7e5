/** A service that logs its variable. With the value `leak`, it forgets a timer. */
import * as z from 'zod';
import { runOnRequest } from '../src/index.ts';

const Env = z.object({ SAMPLE_WORD: z.string().default('none') });

await runOnRequest<typeof Env>((allowReuse) => ({
  service: 'sample',
  env: Env,
  start({ env, log }) {
    log.info({ word: env.SAMPLE_WORD, inherited: process.env['SAMPLE_WORD'] }, 'sample runs');
    if (env.SAMPLE_WORD === 'leak') setInterval(() => undefined, 1_000);
    allowReuse();
    return Promise.resolve();
  },
}));
