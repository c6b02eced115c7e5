/** `make stack-rm`: removes the stack and its agents. `DATA=delete` also deletes its volumes on this machine. */
import { messageOf } from '../run/print-error.ts';
import { loadEnvironment } from '../files/load-environment.ts';
import { dockerProgram } from './docker-program.ts';
import { removeStack } from './remove-stack.ts';
import { stackName } from './stack-options.ts';

const print = (line: string) => console.log(line);
const env = loadEnvironment();
try {
  const name = stackName(env);
  await removeStack({ docker: await dockerProgram(), name, deletesData: env['DATA'] === 'delete', print });
  print(`${name} is removed.`);
} catch (cause) {
  console.error(messageOf(cause));
  process.exit(1);
}
