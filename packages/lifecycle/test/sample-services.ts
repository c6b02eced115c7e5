/** Runs `sample-service.ts` once per argument, each in a stage of its own. An argument is the JSON of its variables. */
import { fileURLToPath } from 'node:url';
import { runServices } from '../src/index.ts';

const file = fileURLToPath(new URL('./sample-service.ts', import.meta.url));

await runServices(
  'samples',
  process.argv.slice(2).map((variables, index) => ({
    services: [
      {
        name: `sample-${index + 1}`,
        file,
        args: [],
        env: JSON.parse(variables) as Record<string, string>,
        output: process.stdout,
      },
    ],
    afterStop: (signal) =>
      Promise.resolve(void process.stdout.write(`after stage ${index + 1}: ${signal}\n`)),
  })),
);
