/** The parts of the surface that exist only in a running process or outside TypeScript. They are read from the text of their files. */
import { type Entry, objectShape, type Surface } from '../shape.ts';
import { type Checkout } from './checkout.ts';

const TEST_CODE = /\.test\.ts$|\/testing\/|^packages\/(testkit|fake-gitea|gitea-standin)\//;
const METRIC = /new (Counter|Gauge|Histogram|Summary)\(\{\s*name: '(\w+)'(.*?)\bregisters\b/gs;
/** The methods of `MetricGroup`, and local functions that are named after the type of their metrics. The labels are the last argument. */
const PLAIN_METRIC = /\b(counter|gauge|histogram)\(\s*'(\w+)'(?:,\s*'[^']*'[^);]*?(\[\s*'.*?\]))?/gs;

export function extractDeclarations(checkout: Checkout): Surface {
  const sources = checkout
    .find('{packages,services}/*/src/**/*.ts')
    .filter((file) => !TEST_CODE.test(file))
    .map((file) => checkout.read(file).replaceAll(/^\s*(\/\/|\/?\*).*$/gm, ''));
  return Object.fromEntries([
    ...sources.flatMap(metrics),
    ...sources.flatMap((text) =>
      [...text.matchAll(/\badmin\.route\(\s*'(\w+)',\s*'([^']+)'/g)].map(([, method, path]) => [
        `admin-route ${method} ${path}`,
        {},
      ]),
    ),
    ...makeTargets(checkout.read('Makefile')),
    ...documentedSettings(checkout).map((name) => [`setting ${name}`, {}]),
  ]) as Surface;
}

function metrics(source: string): [string, Entry][] {
  return [...source.matchAll(METRIC), ...source.matchAll(PLAIN_METRIC)].map(
    ([, type = '', name, options = '']) => {
      const labels = /(?:^|labelNames: )\[(.*?)\]/s.exec(options)?.[1]?.match(/\w+/g) ?? [];
      return [
        `metric ${name}`,
        { gives: { ...objectShape(labels.map((label) => [label, {}])), type: type.toLowerCase() } },
      ];
    },
  );
}

/** The help text of a target names its variables, as in `(SERVICE=council)`. */
function makeTargets(makefile: string): [string, Entry][] {
  return [...makefile.matchAll(/^([a-z][a-z0-9-]*):.*## (.*)$/gm)].map(([, target, help = '']) => [
    `target ${target}`,
    { accepts: objectShape((help.match(/\b[A-Z][A-Z_]*(?==)/g) ?? []).map((name) => [`${name}?`, {}])) },
  ]);
}

/** Adds the variables that no service reads: those of the dev run and of the stack files. */
function documentedSettings(checkout: Checkout): string[] {
  const inExample = checkout.read('.env.example').match(/(?<=^#?)[A-Z][A-Z0-9_]+(?==)/gm) ?? [];
  const inStack = checkout
    .find('deploy/*.yml')
    .flatMap((file) => checkout.read(file).match(/(?<=\$\{)[A-Z][A-Z0-9_]+/g) ?? []);
  // `make stack-deploy` computes the versions of secrets and configs itself.
  return [...inExample, ...inStack.filter((name) => !name.endsWith('_VERSION'))];
}
