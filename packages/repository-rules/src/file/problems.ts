import * as z from 'zod';
import { nearestName } from '@whoosh/stdx';
import { CONDA_NAMES, packageName } from '../tool-names.ts';
import { RulesFile } from './rules-file.ts';

export interface Problem {
  readonly path: readonly PropertyKey[];
  readonly message: string;
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: 'a text',
  array: 'a list',
  object: 'keys with values',
  record: 'keys with values',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
};

/** Says in the terms of the file what the schema has rejected. The issue must contain its input. */
export function explainIssue(issue: z.core.$ZodIssue, above: readonly PropertyKey[] = []): Problem[] {
  const path = [...above, ...issue.path];
  switch (issue.code) {
    case 'unrecognized_keys':
      return issue.keys.map((key) => ({ path: [...path, key], message: unknownKey(key, keysAt(path)) }));
    case 'invalid_key':
      return issue.issues.slice(0, 1).map(({ message }) => ({ path, message }));
    case 'invalid_type':
      return [{ path, message: wrongType([expectedType(issue)], issue.input) }];
    case 'invalid_union': {
      // The alternative with the type of the value is the one that the author meant.
      const meant = issue.errors.find((issues) => issues.every((inner) => expectedType(inner, true) === ''));
      if (meant !== undefined) return meant.flatMap((inner) => explainIssue(inner, path));
      const types = issue.errors.flat().map((inner) => expectedType(inner, true));
      return [{ path, message: wrongType(types, issue.input) }];
    }
    default:
      return [{ path, message: issue.message }];
  }
}

/** Returns an empty text for an issue of another kind. */
function expectedType(issue: z.core.$ZodIssue, isOnlyAtTop = false): string {
  if (isOnlyAtTop && issue.path.length > 0) return '';
  if (issue.code === 'invalid_value') return issue.values.join(' or ');
  return issue.code === 'invalid_type' ? (TYPE_NAMES[issue.expected] ?? issue.expected) : '';
}

function wrongType(types: readonly string[], input: unknown): string {
  if (input === undefined) return 'this key is missing';
  const needsQuotes = types.includes('a text') && input !== null && !Array.isArray(input);
  return `expected ${types.join(', or ')}${needsQuotes ? ' (put a text into quotes)' : ''}`;
}

function unknownKey(key: string, known: readonly string[]): string {
  const nearest = nearestName(key.toLowerCase(), known);
  return nearest === undefined
    ? `unknown key (the keys here are ${known.join(', ')})`
    : `unknown key (did you mean \`${nearest}\`?)`;
}

function keysAt(path: readonly PropertyKey[], schema: z.core.$ZodType = RulesFile): string[] {
  const [first, ...rest] = path;
  if (schema instanceof z.ZodObject) {
    const inner: z.core.$ZodType | undefined = schema.shape[String(first)];
    return inner === undefined ? Object.keys(schema.shape) : keysAt(rest, inner);
  }
  if (schema instanceof z.ZodUnion) return schema.options.flatMap((option) => keysAt(path, option));
  if (schema instanceof z.ZodArray) return keysAt(rest, schema.element);
  if (schema instanceof z.ZodRecord) return keysAt(rest, schema.valueType);
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault) {
    return keysAt(path, schema.unwrap());
  }
  return [];
}

/** Finds the mistakes that a schema cannot express. */
export function findProblems(file: RulesFile): Problem[] {
  const problems: Problem[] = [];
  const services = Object.keys(file.services);
  for (const [name, value] of Object.entries(file.env)) {
    // `${server.port}` is a placeholder of another program.
    for (const [placeholder, service = ''] of value.matchAll(/(?<![${])\{([\w-]+)\.(?:port|data)\}/g)) {
      if (services.includes(service)) continue;
      const nearest = nearestName(service, services);
      const hint = nearest === undefined ? '' : ` (did you mean \`${nearest}\`?)`;
      problems.push({ path: ['env', name], message: `\`${placeholder}\` names no service${hint}` });
    }
  }
  for (const [name, { run, ready }] of Object.entries(file.services)) {
    const knowsPort =
      run.includes('{port}') || [run, ...Object.values(file.env)].some((it) => it.includes(`{${name}.port}`));
    if (ready === 'port' && !knowsPort) {
      const message = 'pass `{port}` to the server, or set `ready` to a command that tests it';
      problems.push({ path: ['services', name, 'run'], message });
    }
  }
  file.secrets.forEach((name, index) => {
    if (!Object.hasOwn(file.env, name)) return;
    problems.push({ path: ['secrets', index], message: `\`env\` sets \`${name}\` too` });
  });
  file.tools?.forEach((tool, index) => {
    const name = CONDA_NAMES.get(packageName(typeof tool === 'string' ? tool : tool.package));
    if (name !== undefined)
      problems.push({ path: ['tools', index], message: `conda-forge calls it \`${name}\`` });
  });
  return problems;
}
