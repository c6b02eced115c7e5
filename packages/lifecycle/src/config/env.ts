import * as z from 'zod';
import { trimValue } from '@whoosh/stdx';
import { ConfigError } from './config-error.ts';
import { parseFlags } from './flags.ts';
import { readTextFile } from './read-files.ts';
import { type EnvSource } from './unknown-variables.ts';
import { YAML_VARIABLE_NAMES } from './variable-names.ts';
import { flag, isSwitch } from './variable-types.ts';

/** A schema whose members are environment variables. */
export type EnvSchema = z.ZodObject;
export type EnvShape = z.ZodRawShape;
export type EnvOf<Schema extends EnvSchema> = z.infer<Schema>;
export const envSchema = z.object;
export type EnvOfShape<Shape extends EnvShape> = z.infer<z.ZodObject<Shape>>;

export interface ReadEnvOptions<Env> {
  /** Command line arguments after the name of the script. Without them, flags are not read. */
  readonly argv?: readonly string[];
  /** `--x-y` sets the first `<prefix>X_Y` that the schema names. */
  readonly flagPrefixes?: readonly string[];
  /** Checks rules between variables. Gets all valid values, so that its problems are reported together with the others. */
  readonly check?: (env: Partial<Env>) => readonly string[];
  readonly readFile?: (path: string) => string;
}

/**
 * Reads the variables of `schema`. `NAME_FILE` can replace `NAME`: it is the path of a file with the value. Setting both is an error.
 * An empty variable counts as not set, because Docker Compose passes missing variables like this. A flag has priority over a variable.
 * Throws one ConfigError with all problems.
 */
export function readEnv<Schema extends z.ZodObject>(
  schema: Schema,
  source: EnvSource,
  options: ReadEnvOptions<z.infer<Schema>> = {},
): Readonly<z.infer<Schema>> {
  const { argv = [], flagPrefixes = ['BACKBEAT_'], readFile = readTextFile, check } = options;
  const names = Object.keys(schema.shape);
  const switches = new Set(names.filter((name) => isSwitch(schema.shape[name] as object)));
  const flags = parseFlags(argv, { names: new Set(names), switches, prefixes: flagPrefixes });
  const problems = [...flags.problems];
  const values: Record<string, string> = {};
  const parsed: Record<string, unknown> = {};
  for (const name of names) {
    const given = valueOf(name, flags.values, readFile) ?? valueOf(name, source, readFile);
    if (given instanceof Problem) {
      problems.push(given.text);
      continue;
    }
    if (given !== undefined) values[name] = given;
    const result = (schema.shape[name] as z.ZodType).safeParse(given);
    if (result.success) parsed[name] = result.data;
    else problems.push(...problemsOf(name, given === undefined, result.error));
  }
  problems.push(...(check?.(parsed as Partial<z.infer<Schema>>) ?? []));
  if (problems.length > 0) throw new ConfigError(problems.map((problem) => asGiven(problem, flags.flags)));

  // Check the schema as a whole too, for its rules between members.
  const whole = schema.safeParse(values);
  if (!whole.success) throw new ConfigError(problemsOf('', false, whole.error));
  return freeze(whole.data);
}

/** Reads one variable that is on or off, as services do. Throws a ConfigError for any other value. */
export function readSwitch(source: EnvSource, name: string, byDefault: boolean): boolean {
  return readEnv(z.object({ [name]: flag(byDefault) }), { [name]: source[name] })[name] === true;
}

/** Names the flag instead of the variable when the value came from a flag. */
function asGiven(problem: string, flags: ReadonlyMap<string, string>): string {
  return problem.replaceAll(
    /\b[A-Z][A-Z0-9_]+/g,
    (name) => flags.get(name) ?? flags.get(`${name}_FILE`) ?? name,
  );
}

class Problem {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

function valueOf(
  name: string,
  source: EnvSource,
  readFile: (path: string) => string,
): string | Problem | undefined {
  const inline = source[name] || undefined;
  const path = source[`${name}_FILE`] || undefined;
  if (inline !== undefined && path !== undefined) return new Problem(`${name} and ${name}_FILE are both set`);
  if (path === undefined) return inline;
  try {
    const text = readFile(path);
    if (trimValue(text) === '') return new Problem(`${name}_FILE names an empty file`);
    // In YAML, the first indent has a meaning, and messages count the lines.
    return YAML_VARIABLE_NAMES.includes(name) ? text : trimValue(text);
  } catch (cause) {
    const code = (cause as { code?: unknown }).code;
    return new Problem(`${name}_FILE cannot be read${typeof code === 'string' ? ` (${code})` : ''}`);
  }
}

// Names the variable and the rule, never the value. The value can be a mistyped secret.
function problemsOf(name: string, missing: boolean, error: z.ZodError): string[] {
  if (missing) return [`${name} is required`];
  return error.issues.map((issue) => `${name || issue.path.join('.') || 'configuration'}: ${issue.message}`);
}

function freeze<T>(value: T): Readonly<T> {
  for (const member of Object.values(value as object)) {
    if (Array.isArray(member)) Object.freeze(member);
  }
  return Object.freeze(value);
}
