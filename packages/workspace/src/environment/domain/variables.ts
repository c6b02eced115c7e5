import { derivedVariables, HOME_PATH, installFolders } from '@whoosh/ecosystems';
import { type EnvironmentPlan } from '@whoosh/environment-plan';
import { resolvePath } from '@whoosh/stdx';

export type Variables = Readonly<Record<string, string>>;

/** What an activated prefix of conda-forge adds to the environment. */
export interface Activation {
  readonly variables: Variables;
  readonly path: readonly string[];
}

export interface VariableSources {
  readonly checkout: string;
  readonly home: string;
  /** See `Sandbox.fixedPath`. */
  readonly fixedHome?: string;
  /** The variables of the machine and of the caller. */
  readonly base: Variables;
  readonly tools: Activation | undefined;
  readonly plan: Pick<EnvironmentPlan, 'env' | 'path' | 'secrets'>;
  /** The values of `{NAME.port}` and `{NAME.data}`. */
  readonly services: Variables;
  readonly git: Variables;
  /** Whether the machine has this file. */
  readonly exists: (path: string) => boolean;
  /** Returns the real path of a program. */
  readonly locate: (name: string) => string | undefined;
}

/** Matches `{db.port}`. */
const SERVICE_VALUE = /\{[\w-]+\.(?:port|data)\}/;
/** The whole environment of the commands in a checkout. */
export function workspaceVariables(sources: VariableSources): Variables {
  const { checkout, home, fixedHome = home, base, tools, plan, services, git, exists } = sources;
  const values = { checkout, home, ...services };
  // A trusted install has no services.
  const env = Object.entries(plan.env)
    .filter(
      ([, value]) => Object.keys(services).length > 0 || !SERVICE_VALUE.test(value) || value.includes('${'),
    )
    .map(([name, value]): [string, string] => [name, fillPlaceholders(value, values)]);
  const path = [
    ...plan.path.map((folder) => resolvePath(checkout, fillPlaceholders(folder, values))),
    ...HOME_PATH.map((folder) => `${home}/${folder}`),
    ...(tools?.path ?? []),
    ...(base['PATH'] ? [base['PATH']] : []),
  ];
  const merged = {
    // Some package managers refuse a settings file that names a missing variable.
    ...Object.fromEntries(plan.secrets.map((name) => [name, ''])),
    ...base,
    ...tools?.variables,
    ...installFolders(home),
    ...Object.fromEntries(env),
  };
  const derived = derivedVariables({
    home,
    fixedHome,
    variables: merged,
    activated: tools?.variables ?? {},
    exists,
    locate: sources.locate,
  });
  return { ...merged, ...derived, ...git, HOME: home, PATH: path.join(':') };
}

/** Replaces `{name}` and `{service.name}`. `${name}` belongs to the shell. */
export function fillPlaceholders(text: string, values: Variables): string {
  return text.replaceAll(/(?<!\$)\{([\w.-]+)\}/g, (whole, name: string) =>
    Object.hasOwn(values, name) ? (values[name] ?? whole) : whole,
  );
}
