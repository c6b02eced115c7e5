/** The process that runs all services. `one-process.ts` describes it. */
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { runServices } from '@whoosh/lifecycle';
import { BoundedLog, stopOrphanedAgents } from '@whoosh/servers/processes';
import { END_OF_RUN, type ServicesPlan } from './one-process.ts';

const plan = (await json(process.stdin)) as ServicesPlan;

function openOutput(name: string): Writable {
  const log = BoundedLog.resume(join(plan.directory, 'logs', `${name}.log`));
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      log.write(chunk);
      done();
    },
  });
}

await runServices(
  plan.name,
  plan.stages.map((stage) => ({
    services: stage.map(({ name, file, args = [], env = {} }) => ({
      name,
      file,
      args,
      env,
      output: openOutput(name),
    })),
    async afterStop(signal) {
      if (signal === END_OF_RUN && stage.some(({ startsAgents }) => startsAgents))
        await stopOrphanedAgents(join(plan.directory, 'agents'));
    },
  })),
);
