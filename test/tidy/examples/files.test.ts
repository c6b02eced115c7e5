/** Sends each example of a file through the reader that a user's copy of it would meet. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import * as z from 'zod';
import { readProfiles, readRoleFile } from '@whoosh/agent-profiles/read';
import { COMMAND_VARIABLE_NAMES, parseEnvFile, unknownVariableWarnings } from '@whoosh/lifecycle/config';
import * as config from '@whoosh/lifecycle/config';
import { readGateTests, readManifest, readSteps } from '@whoosh/repository-rules/plans';
import { readRulesFile, rulesFileNotices } from '@whoosh/repository-rules';
import { ROOT, trackedFiles } from '../repository.ts';
import { BLOCKS, read } from './markdown.ts';

type Reader = (text: string) => readonly string[];

/** A service is no package, so its modules are loaded by their path. */
const load = async <Module>(file: string) => (await import(join(ROOT, file))) as Module;
const { readPriceFile } = await load<{ readPriceFile: (text: string) => unknown }>(
  'services/orchestrator/src/usage/price-files.ts',
);
const { parseWorkload } = await load<{ parseWorkload: (text: string, file: string) => unknown }>(
  'services/agent-sim/src/workload-file.ts',
);
const { readRoles } = await load<{ readRoles: (files: string[]) => Map<string, unknown> }>(
  'services/council/src/roles.ts',
);
const modules = await Promise.all(
  trackedFiles()
    .filter((file) => /^services\/[^/]+\/src\/config\.ts$/.test(file))
    .map((file) => load<object>(file)),
);
/** Each variable with each schema that a process has for it. */
const VARIABLES = [
  ...modules.flatMap((module) =>
    Object.values(module).flatMap((one) => (one instanceof z.ZodObject ? [one.shape] : [])),
  ),
  ...Object.entries(config).flatMap(([name, one]) =>
    name.endsWith('Env') && typeof one === 'object' ? [one] : [],
  ),
].flatMap((shape) => Object.entries(shape as Record<string, z.ZodType>));

function valueProblems(name: string, value: string): string[] {
  const schemas = VARIABLES.filter(([known]) => known === name);
  return schemas
    .flatMap(([, schema]) => schema.safeParse(value).error?.issues ?? [])
    .map(({ message }) => `${name}: ${message}`);
}

function thrownBy(work: () => unknown): string[] {
  try {
    work();
    return [];
  } catch (cause) {
    return [String(cause)];
  }
}

const readEnvFile: Reader = (text) => {
  const { values, lines, problems, warnings } = parseEnvFile(text, '.env', '/srv/me');
  const places = new Map([...lines].map(([name, line]) => [name, `line ${line}`]));
  // A secret cannot be shown, so an example has `…` in its place.
  const given = Object.entries(values).filter(([, value]) => value !== '' && !value.includes('…'));
  return [
    ...problems,
    ...warnings,
    ...unknownVariableWarnings(values, places),
    ...given.flatMap(([name, value]) => valueProblems(name, value)),
  ];
};

const READERS: Readonly<Record<string, Reader>> = {
  '.whoosh.yaml': (text) => {
    const file = readRulesFile(text);
    return typeof file === 'string' ? [file] : rulesFileNotices(text);
  },
  'agents.yaml': (text) => {
    const { problems, warnings } = readProfiles({}, text);
    return [...problems, ...warnings];
  },
  'roles.yaml': (text) => {
    const { problems, warnings } = readRoleFile(text, 'roles.yaml', { roles: [...readRoles([]).keys()] });
    return [...problems, ...warnings];
  },
  'models.yaml': (text) => thrownBy(() => readPriceFile(text)),
  'endpoints.yaml': (text) => valueProblems('WHOOSH_MODEL_ENDPOINTS', text),
  'workload.yaml': (text) => thrownBy(() => parseWorkload(text, 'workload.yaml')),
  'steps.yaml': (text) =>
    readSteps(text).value.form === 'graph' ? readSteps(text).problems : ['it has no steps'],
  'gate-tests.yaml': (text) =>
    readGateTests(text).value.isExecutable ? readGateTests(text).problems : ['it has no tests'],
  'manifest.yaml': (text) => readManifest(text).problems,
  other: (text) => parseAllDocuments(text).flatMap(({ errors }) => errors.map(({ message }) => message)),
};

test('each YAML block of the Markdown files names its reader, and this reader accepts it', () => {
  const blocks = BLOCKS.filter(({ language }) => /^ya?ml$/.test(language));
  const unnamed = [`name its reader after "yaml": ${Object.keys(READERS).join(', ')}`];
  expect(blocks.length).toBeGreaterThan(0);
  expect(
    blocks.flatMap(({ place, name, text }) =>
      (READERS[name]?.(text) ?? unnamed).map((problem) => `${place}: ${problem}`),
    ),
  ).toEqual([]);
});

test('each dotenv block of the Markdown files has known names and valid values', () => {
  const blocks = BLOCKS.filter(({ language }) => /^(?:dot)?env$/.test(language));
  expect(
    blocks.flatMap(({ place, text }) => readEnvFile(text).map((problem) => `${place}: ${problem}`)),
  ).toEqual([]);
});

test('.env.example sets nothing, and is valid with all settings uncommented', () => {
  const example = read('.env.example');
  expect(parseEnvFile(example, '.env')).toMatchObject({ lines: new Map(), problems: [] });
  const uncommented = example.replaceAll(/^#(?=\S)/gm, '');
  expect(readEnvFile(uncommented)).toEqual([]);
  const names = [...parseEnvFile(uncommented, '.env').lines.keys()];
  expect(names).toEqual(
    expect.arrayContaining(COMMAND_VARIABLE_NAMES.filter((name) => name.startsWith('DEV_'))),
  );
});

/** People delete the `#`, and editors also the space after it. */
const UNCOMMENT = [/^#/gm, /^# ?/gm];

test.each([
  ['deploy/agents.yaml', 'agents.yaml', /^# {2}- id:[^]*/m, 'agents:\n'],
  ['deploy/models.yaml', 'models.yaml', /(?<=^# Example:\n)[^]*?(?=^#\n)/m, ''],
  ['deploy/roles/human-roles.yaml', 'roles.yaml', /^# +roles:\n[^]*?(?=^#\n)/m, ''],
])('%s is valid, and so is its commented example', (file, reader, pattern, head) => {
  const example = pattern.exec(read(file))?.[0] ?? '';
  expect(example).toContain(':');
  for (const text of [read(file), ...UNCOMMENT.map((sign) => head + example.replaceAll(sign, ''))])
    expect(READERS[reader]?.(text)).toEqual([]);
});

test.each(Object.keys(READERS))('the reader %s finds a mistake', (name) => {
  expect(READERS[name]?.('criteria: [\nsteps:\ntests:')).not.toEqual([]);
});

test.each(['WHOOSH_BUDGET_DAY=five', 'WHOOSH_BUGDET_DAY=5', 'LOG_LEVEL=loud'])(
  '%s in an example is found',
  (line) => {
    expect(readEnvFile(line)).not.toEqual([]);
  },
);
