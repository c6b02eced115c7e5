import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { envSchema, flag, readEnv } from '@whoosh/lifecycle/config';
import { writePrivateFile } from '@whoosh/servers/files';
import { type DeployOptions, deployStack } from './deploy-stack.ts';
import { natsConfigurations } from './nats-configuration.ts';
import { rotationFile } from './rotation-file.ts';
import {
  acceptsOldSecrets,
  afterSteps,
  type DeployedSecrets,
  secretSteps,
  type SecretStep,
} from './secret-steps.ts';
import { FIRST_DATABASE_PASSWORD, secretVariables, VERSION_KEY, versionOf } from './secrets.ts';
import { readStackFile } from './stack-file.ts';
import { secretsDirectory, writeSecrets } from './write-secrets.ts';

/** The tokens of users are valid for a day by default. */
export const OVERLAP_MS = 24 * 60 * 60 * 1_000;

const STEP_MESSAGES = [
  'all services accept the new secrets',
  'all services use the new secrets',
  'no service accepts the old secrets',
];

export const OLD_SECRETS_REMINDER =
  '  ! Old secrets are still valid. Deploy again a day after their change to end them, or now with END_ROTATION=true.';

export interface RollOutOptions extends DeployOptions {
  /** Can contain values of secrets, and `END_ROTATION`. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly natsServers?: readonly string[];
}

/**
 * Deploys the stack with the secrets in `deploy/secrets`. When one of them has changed, all services accept both values until the first
 * deployment after a day.
 */
export async function rollOut({ env, natsServers = ['nats'], ...options }: RollOutOptions): Promise<void> {
  const { END_ROTATION: endsRotation } = readEnv(envSchema({ END_ROTATION: flag(false) }), env);
  const wanted = await writeSecrets(env, { natsServers });
  const stateFile = deployedSecretsFile(options.name);
  const deployed = await readDeployed(stateFile);
  const overlap = { nowMs: Date.now(), overlapMs: endsRotation ? 0 : OVERLAP_MS };
  const steps = secretSteps(wanted, deployed, overlap);
  for (const [at, step] of steps.entries()) {
    if (steps.length > 1) options.print(STEP_MESSAGES[at] ?? '');
    const values = { ...step.values, ...natsConfigurations(step.values, natsServers, step.accepted) };
    await deployStep(options, wanted, { ...step, values });
  }
  await mkdir(join(secretsDirectory, DEPLOYED), { recursive: true, mode: 0o700 });
  await writePrivateFile(stateFile, JSON.stringify(afterSteps(wanted, deployed, overlap)));
  if (steps.slice(-1).some(acceptsOldSecrets)) options.print(OLD_SECRETS_REMINDER);
}

const DEPLOYED = 'deployed';

/** What the services of this stack have now. Docker does not show the values of its secrets. */
export function deployedSecretsFile(stack: string): string {
  return join(secretsDirectory, DEPLOYED, `${stack}.json`);
}

/** For a stack without data: its next database begins with the present password. */
export async function forgetDeployedSecrets(stack: string): Promise<void> {
  await rm(deployedSecretsFile(stack), { force: true });
  await rm(join(secretsDirectory, FIRST_DATABASE_PASSWORD), { force: true });
}

export async function readDeployed(file: string): Promise<DeployedSecrets> {
  try {
    return JSON.parse(await readFile(file, 'utf8')) as DeployedSecrets;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return {};
    throw new Error(`${file} cannot be read. Without it, delete it and deploy again.`, { cause });
  }
}

async function deployStep(
  options: DeployOptions,
  wanted: Readonly<Record<string, string>>,
  { values, accepted }: SecretStep,
): Promise<void> {
  const variables = { ...options.variables, ...secretVariables(values) };
  const replaced = Object.keys(values).filter((name) => values[name] !== wanted[name]);
  if (replaced.length === 0 && Object.keys(accepted).length === 0) {
    await deployStack({ ...options, variables });
    return;
  }
  const directory = await mkdtemp(join(secretsDirectory, 'step-'));
  try {
    const write = async (name: string, value: string) => {
      // As in `deploy/secrets`: Docker rejects another content under the same name.
      await writePrivateFile(join(directory, name), value.endsWith('\n') ? value : `${value}\n`);
      return join(directory, name);
    };
    const replacedFiles: Record<string, string> = {};
    for (const name of replaced) replacedFiles[name] = await write(name, values[name] ?? '');
    const acceptedFiles: Record<string, { name: string; file: string }> = {};
    for (const [secret, value] of Object.entries(accepted)) {
      const previous = `${secret}_previous`;
      const version = versionOf(previous, value, values[VERSION_KEY] ?? '');
      acceptedFiles[secret] = {
        name: `${options.name}_${previous}_${version}`,
        file: await write(previous, value),
      };
    }
    const files = await Promise.all(options.files.map(readStackFile));
    const rotation = rotationFile({ files, replaced: replacedFiles, accepted: acceptedFiles });
    const file = await write('rotation.yml', JSON.stringify(rotation));
    await deployStack({ ...options, variables, files: [...options.files, file] });
  } finally {
    await rm(directory, { recursive: true });
  }
}
