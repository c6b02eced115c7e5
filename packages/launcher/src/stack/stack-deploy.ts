/** `make stack-deploy`: writes the secrets, deploys WHOOSH to a Docker Swarm, and waits until it runs. */
import { readFile } from 'node:fs/promises';
import { readPathOrContent } from '@whoosh/config';
import { messageOf } from '../run/print-error.ts';
import { loadEnvironment } from '../files/load-environment.ts';
import { dockerCommand } from './docker-command.ts';
import { dockerProgram } from './docker-program.ts';
import { readImageOptions } from './images.ts';
import { readRoleFiles } from './read-role-files.ts';
import { rollOut } from './roll-out.ts';
import { sourceVersion } from './source-version.ts';
import { swarmNodes } from './swarm-nodes.ts';
import { readStackFile } from './stack-file.ts';
import { natsServerNames, stackName, stackOptions } from './stack-options.ts';
import { unusedSettings } from './unused-settings.ts';

const print = (line: string) => console.log(line);
const env = loadEnvironment();
try {
  const docker = await dockerProgram();
  const isManager = await dockerCommand(docker, ['info', '--format', '{{.Swarm.ControlAvailable}}']);
  if (isManager !== 'true')
    throw new Error('This Docker Engine is no manager of a swarm. For a new swarm, run: docker swarm init');
  const images = readImageOptions(env, await sourceVersion(env));
  const nodes = await swarmNodes(docker, stackName(env));
  const options = stackOptions(env, images, nodes);
  const natsServers = nodes.withData.length > 0 ? natsServerNames(nodes) : undefined;
  print(`deploying ${options.name} ${options.variables['VERSION']}: ${options.files.join(', ')}`);
  const unused = unusedSettings(env, await Promise.all(options.files.map(readStackFile)));
  if (unused.length > 0) print(`these settings have no effect in a stack: ${unused.join(', ')}`);
  const agentsFile = env['WHOOSH_AGENTS_FILE'];
  const roleFiles = env['WHOOSH_ROLES_FILES'];
  const prices = env['WHOOSH_MODEL_PRICES'];
  const caFile = env['WHOOSH_DATABASE_SSL_CA_FILE'];
  // These files are on this machine only.
  const variables = {
    ...options.variables,
    ...(agentsFile && { WHOOSH_AGENTS: await readFile(agentsFile, 'utf8') }),
    ...(roleFiles && { WHOOSH_ROLES: await readRoleFiles(roleFiles) }),
    ...(caFile && { WHOOSH_DATABASE_SSL_CA: await readFile(caFile, 'utf8') }),
    ...(prices && { WHOOSH_MODEL_PRICES: readPathOrContent(prices) }),
  };
  await rollOut({ ...options, variables, env, ...(natsServers && { natsServers }), docker, print });
  print(`${options.name} runs: http://localhost:${env['STACK_PORT'] || 8080}`);
  if (options.hasSample) {
    const gitea = `http://${env['STACK_HOST'] || 'localhost'}:${env['GITEA_PORT'] || 3000}`;
    print(`the sample Gitea: ${gitea}. Sign in as dev, with the password in deploy/secrets/gitea_password`);
  }
} catch (cause) {
  console.error(messageOf(cause));
  process.exit(1);
}
