import { registerHooks } from 'node:module';
import type * as Zod from 'zod';
import { type Entry, type Shape, type Surface, unionShape } from '../shape.ts';
import { type Checkout } from './checkout.ts';

const RUN_SERVICE = 'packages/lifecycle/src/run-service.ts';
/** A schema converts text with code of its own, so only trying values shows what it accepts. */
const SAMPLES = [
  'true',
  'false',
  'on',
  '250ms',
  '30s',
  '24h',
  'name',
  'a,b',
  'host:80',
  'http://host',
  'https://host/path',
  '/path',
  'postgres://user:password@host/name',
  '10.0.0.0/8',
  '019b2d7e-0000-7000-8000-000000000001',
];
const NUMBER_SAMPLES = [1, 2, 10, 100, 1_000, 100_000];
const TEXT_CHARACTERS_MAX = 64;

interface ServiceSpec {
  readonly service: string;
  readonly env: Zod.ZodObject;
  readonly flagPrefixes?: readonly string[];
  readonly adminPortVar?: string;
}

interface Flags {
  readonly parseFlags: (argv: readonly string[], known: object) => { readonly values: object };
}

interface ServiceEnv {
  readonly serviceSchema: (own: Zod.ZodObject, portVariable: string) => Zod.ZodObject;
  readonly adminPortVariable: (service: string) => string;
}

/** Reads the variables and flags of each service from the schema that its `main.ts` starts with. */
export async function extractSettings(checkout: Checkout): Promise<Surface> {
  const { serviceSchema, adminPortVariable } = await checkout.import<ServiceEnv>(
    'packages/lifecycle/src/service-env.ts',
  );
  const { parseFlags } = await checkout.import<Flags>('packages/lifecycle/src/config/flags.ts');
  const surface: Record<string, Entry> = {};
  for (const { service, env, flagPrefixes = ['BACKBEAT_'], adminPortVar } of await loadServices(checkout)) {
    const schema = serviceSchema(env, adminPortVar ?? adminPortVariable(service));
    const variables = Object.entries(schema.shape as Record<string, Zod.ZodType>);
    const required = variables.filter(([, each]) => !each.safeParse(undefined).success);
    surface[`service ${service}`] = { needs: required.map(([name]) => name) };
    for (const [name, variable] of variables) {
      const others = surface[`setting ${name}`]?.accepts;
      surface[`setting ${name}`] = {
        accepts: unionShape([...(others ? [others] : []), acceptedValues(variable)]),
      };
      const flag = `--${name
        .replace(/^[A-Z]+_/, '')
        .toLowerCase()
        .replaceAll('_', '-')}`;
      const known = { names: new Set([name]), switches: new Set<string>(), prefixes: flagPrefixes };
      if (name in parseFlags([flag, '1'], known).values) surface[`flag ${service} ${flag}`] = {};
    }
  }
  return surface;
}

/** Imports each `main.ts` with a `runService` that only keeps its argument, so no service starts. */
async function loadServices(checkout: Checkout): Promise<readonly ServiceSpec[]> {
  if (!checkout.has(RUN_SERVICE))
    throw new Error(`${RUN_SERVICE} has moved. Change its path in ${import.meta.filename}.`);
  const source = 'export const specs = []; export const runService = (spec) => specs.push(spec);';
  const hooks = registerHooks({
    load: (url, context, next) =>
      url === checkout.url(RUN_SERVICE)
        ? { format: 'module', source, shortCircuit: true }
        : next(url, context),
  });
  const { specs } = await checkout.import<{ specs?: ServiceSpec[] }>(RUN_SERVICE);
  hooks.deregister();
  if (specs === undefined)
    throw new Error('Extract the settings before anything else loads @whoosh/lifecycle.');
  for (const main of checkout.find('services/*/src/main.ts')) await checkout.import(main);
  return specs;
}

function acceptedValues(variable: Zod.ZodType): Shape {
  const accepts = (value: unknown): boolean => variable.safeParse(String(value)).success;
  if (accepts('x'.repeat(TEXT_CHARACTERS_MAX))) {
    return {
      type: 'string',
      minLength: lastAccepted(TEXT_CHARACTERS_MAX, 1, (length) => accepts('x'.repeat(length))),
    };
  }
  const { enum: declared = [] } = variable.toJSONSchema({ io: 'input', unrepresentable: 'any' });
  const words = [...new Set([...declared, ...SAMPLES])].filter(accepts);
  const text = { type: 'string', enum: words };
  const number = NUMBER_SAMPLES.find(accepts);
  if (number === undefined) return text;
  const range = {
    type: accepts(number + 0.5) || accepts(number - 0.5) ? 'number' : 'integer',
    minimum: lastAccepted(number, -(2 ** 40), accepts),
    maximum: lastAccepted(number, 2 ** 40, accepts),
  };
  return words.length > 0 ? unionShape([text, range]) : range;
}

/** Bisects for the accepted integer that is nearest to `end`. */
function lastAccepted(start: number, end: number, accepts: (value: number) => boolean): number {
  if (accepts(end)) return end;
  let [good, bad] = [start, end];
  while (Math.abs(bad - good) > 1) {
    const middle = Math.floor((good + bad) / 2);
    if (accepts(middle)) good = middle;
    else bad = middle;
  }
  return good;
}
