/** `whoosh stack`: WHOOSH in a Docker Swarm. Each flag replaces a variable. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readPathOrContent, readSwitch, readTextFile } from '@whoosh/lifecycle/config';
import { flagOrVariable, printOnStdout as print } from '@whoosh/servers/messages';
import { repositoryRoot } from '@whoosh/servers/paths';
import { runInherited } from '@whoosh/servers/processes';
import { adoptInstallation } from '../adopt/adopt-installation.ts';
import { createHome, findHome, loadSettings } from '../home/home.ts';
import { type Env } from '../run/dev-settings.ts';
import { runToEnd } from '../run/run-to-end.ts';
import { buildImages } from '../stack/build-images.ts';
import { dockerCommand } from '../stack/docker-command.ts';
import { dockerProgram } from '../stack/docker-program.ts';
import { type ImageOptions, imageReference, IMAGES, readImageOptions } from '../stack/images.ts';
import { checkRoleFiles, readRoleFiles } from '../run/read-role-files.ts';
import { removeStack } from '../stack/remove-stack.ts';
import { rollOut } from '../stack/roll-out.ts';
import { sourceVersion } from '../stack/source-version.ts';
import { readStackFile } from '../stack/stack-file.ts';
import { natsServerNames, stackName, stackOptions } from '../stack/stack-options.ts';
import { swarmNodes } from '../stack/swarm-nodes.ts';
import { unusedSettings } from '../stack/unused-settings.ts';
import { secretsDirectory, writeSecrets } from '../stack/write-secrets.ts';

const VARIABLES = {
  stack: 'STACK',
  registry: 'REGISTRY',
  tag: 'VERSION',
  agentPackages: 'AGENT_PACKAGES',
  port: 'STACK_PORT',
  observability: 'OBSERVABILITY',
  endRotation: 'END_ROTATION',
} as const;

interface Flags extends Partial<Record<keyof typeof VARIABLES, string | boolean>> {
  readonly checkout?: boolean;
  readonly sample?: boolean;
  readonly build?: boolean;
  readonly push?: boolean;
  readonly volumes?: boolean;
  readonly user?: string;
  readonly role?: string;
}

/** Changes the environment of this process, because Docker fills the stack files from it. */
async function environment(flags: Flags): Promise<NodeJS.ProcessEnv> {
  const home = await findHome({ checkout: flags.checkout });
  if (!home.isCheckout) await createHome(home);
  const env = loadSettings(home);
  for (const [flag, name] of Object.entries(VARIABLES)) {
    const value = flags[flag as keyof typeof VARIABLES];
    if (value !== undefined) env[name] = String(value);
  }
  if (flags.sample === false) env['STACK_SAMPLE'] = 'false';
  return env;
}

export async function deploy(flags: Flags): Promise<void> {
  const env = await environment(flags);
  const docker = await dockerProgram();
  const isManager = await dockerCommand(docker, ['info', '--format', '{{.Swarm.ControlAvailable}}']);
  if (isManager !== 'true')
    throw new Error('This Docker Engine is no manager of a swarm. For a new swarm, run: docker swarm init');
  const images = readImageOptions(env, await sourceVersion(env));
  const nodes = await swarmNodes(docker, stackName(env));
  const options = stackOptions(env, images, nodes);
  const variables = { ...options.variables, ...(await fileContents(env)) };
  const isLocal = images.registry === '';
  // Code of this version must not get the tag of another one.
  const buildsMissing = !flags.checkout && isLocal && !env['VERSION'];
  if (flags.build === true || (buildsMissing && !(await hasImages(docker, images))))
    await buildAndPush(env, docker, images, !isLocal);
  const natsServers = nodes.withData.length > 0 ? natsServerNames(nodes) : undefined;
  print(`deploying ${options.name} ${options.variables['VERSION']}: ${options.files.join(', ')}`);
  const unused = unusedSettings(env, await Promise.all(options.files.map(readStackFile)));
  if (unused.length > 0) print(`these settings have no effect in a stack: ${unused.join(', ')}`);
  await rollOut({ ...options, variables, env, ...(natsServers && { natsServers }), docker, print });
  print(`${options.name} runs: http://localhost:${env['STACK_PORT'] || 8080}`);
  if (!flags.checkout)
    print(`\`whoosh stack token\` prints a token for it. Its secrets are in ${secretsDirectory}`);
  if (isLocal && nodes.count > 1) {
    const copy = `docker save ${options.variables['WHOOSH_AGENT_IMAGE']} | ssh WORKER docker load`;
    print(`Without REGISTRY, a worker runs agents only after it has got their image: ${copy}`);
  }
  if (options.hasSample) {
    const gitea = `http://${env['STACK_HOST'] || 'localhost'}:${env['GITEA_PORT'] || 3000}`;
    const folder = flagOrVariable(secretsDirectory, 'deploy/secrets');
    print(`the sample Gitea: ${gitea}. Sign in as dev, with the password in ${folder}/gitea_password`);
  }
}

/** These files are on this machine only. */
export async function fileContents(env: Env): Promise<Record<string, string>> {
  const { WHOOSH_AGENTS_FILE: agents, WHOOSH_ROLES_FILES: roles, WHOOSH_MODEL_PRICES: prices } = env;
  const caFile = env['WHOOSH_DATABASE_SSL_CA_FILE'];
  for (const warning of checkRoleFiles(roles ?? '').warnings) print(`  ! ${warning}`);
  return {
    ...(agents && { WHOOSH_AGENTS: readTextFile(agents) }),
    ...(roles && { WHOOSH_ROLES: await readRoleFiles(roles) }),
    ...(caFile && { WHOOSH_DATABASE_SSL_CA: readTextFile(caFile) }),
    ...(prices && { WHOOSH_MODEL_PRICES: readPathOrContent(prices) }),
  };
}

async function hasImages(docker: string, images: ImageOptions): Promise<boolean> {
  const names = IMAGES.map((image) => imageReference(image, images));
  return await dockerCommand(docker, ['image', 'inspect', '--format', '{{.Id}}', ...names]).then(
    () => true,
    () => false,
  );
}

export async function build(flags: Flags): Promise<void> {
  const env = await environment(flags);
  const pushes = flags.push ?? (flags.checkout === true && readSwitch(env, 'PUSH', false));
  const images = readImageOptions(env, await sourceVersion(env));
  if (pushes && images.registry === '') {
    if (flags.checkout !== true) throw new Error('A push needs --registry.');
    // Released versions of `make docker-push` leave the choice to Docker.
    print('  ! Without REGISTRY, Docker pushes to its default registry. Docker Hub refuses these names.');
  }
  await buildAndPush(env, await dockerProgram(), images, pushes);
}

async function buildAndPush(env: Env, docker: string, images: ImageOptions, pushes: boolean): Promise<void> {
  const network = env['DOCKER_BUILD_NETWORK'] || undefined;
  const names = await buildImages({ ...images, docker, network, print });
  for (const name of pushes ? names : [])
    await runToEnd({ what: `pushing ${name}`, file: docker, args: ['push', name] }, print);
}

export async function secrets(flags: Flags): Promise<void> {
  const names = Object.keys(await writeSecrets(await environment(flags)));
  print(`${secretsDirectory}: ${names.join(', ')}`);
}

export async function adopt(): Promise<void> {
  const given = await environment({});
  await adoptInstallation({ home: await findHome({}), given, secrets: secretsDirectory, print });
}

export async function token(flags: Flags): Promise<void> {
  await environment(flags);
  const file = join(secretsDirectory, 'jwt_secret');
  if (!existsSync(file)) throw new Error(`${file} does not exist. Deploy the stack from this machine first.`);
  await printToken(file, flags);
}

/** @param file has the key that signs tokens */
export async function printToken(file: string, flags: Pick<Flags, 'user' | 'role'>): Promise<void> {
  const program = join(repositoryRoot, 'services', 'gateway', 'src', 'mint-token.ts');
  const args = [program, `--user=${flags.user}`, `--role=${flags.role ?? 'admin'}`];
  await runInherited(args, { ...process.env, WHOOSH_AUTH_JWT_SECRET: '', WHOOSH_AUTH_JWT_SECRET_FILE: file });
}

export async function remove(flags: Flags): Promise<void> {
  const env = await environment(flags);
  const name = stackName(env);
  const deletesData = flags.volumes ?? (flags.checkout === true && env['DATA'] === 'delete');
  await removeStack({ docker: await dockerProgram(), name, deletesData, print });
  print(`${name} is removed.`);
}
