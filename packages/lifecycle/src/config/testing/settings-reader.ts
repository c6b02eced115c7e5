import { ConfigError } from '../config-error.ts';
import { type EnvOf, type EnvSchema, readEnv, type ReadEnvOptions } from '../env.ts';
import { type EnvSource } from '../unknown-variables.ts';

/** The problems of a ConfigError, or none. Other errors are thrown again. */
export function problemsOf(read: () => unknown): readonly string[] {
  try {
    read();
  } catch (cause) {
    if (cause instanceof ConfigError) return cause.problems;
    throw cause;
  }
  return [];
}

/** Reads settings like a process: from command line arguments, separated by spaces, and from variables. */
export interface SettingsReader<Settings> {
  read(flags: string, env?: EnvSource): Settings;
  problemsOf(flags: string, env?: EnvSource): readonly string[];
}

/** For tests of a service's settings: its schema and its rules between variables. */
export function settingsReader<Schema extends EnvSchema>(
  schema: Schema,
  check?: ReadEnvOptions<EnvOf<Schema>>['check'],
): SettingsReader<Readonly<EnvOf<Schema>>> {
  const read = (flags: string, env: EnvSource = {}): Readonly<EnvOf<Schema>> =>
    readEnv(schema, env, { argv: flags.split(' ').filter(Boolean), ...(check && { check }) });
  return { read, problemsOf: (flags, env) => problemsOf(() => read(flags, env)) };
}
