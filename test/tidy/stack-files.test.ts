/** The stack files must fit the code: existing images, settings that a service reads, and every secret that it needs. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { VARIABLE_NAMES } from '@whoosh/lifecycle/config';
import { IMAGES, SECRET_NAMES, STACK_SECRETS } from '@whoosh/launcher';
import { isDecidedByTheStack, settingsOfServices } from '@whoosh/devkit';
import { ROOT, trackedFiles } from './repository.ts';

interface Service {
  readonly image?: string;
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly secrets?: readonly (string | { readonly source: string; readonly target: string })[];
  readonly networks?: readonly string[] | Readonly<Record<string, unknown>>;
  readonly volumes?: readonly (string | { readonly source?: string })[];
  readonly command?: unknown;
  readonly configs?: readonly { readonly source: string }[];
}

interface StackFile {
  readonly services: Readonly<Record<string, Service>>;
  readonly networks?: Readonly<Record<string, unknown>>;
  readonly volumes?: Readonly<Record<string, unknown>>;
  readonly secrets?: Readonly<Record<string, { readonly file: string; readonly name?: string }>>;
  readonly configs?: Readonly<Record<string, { readonly file: string }>>;
}

const FILES = trackedFiles().filter((name) => /^deploy\/(?:stack|compose)[^/]*\.yml$/.test(name));
const read = (name: string) => parse(readFileSync(join(ROOT, name), 'utf8'), { merge: true }) as StackFile;

/** These files only add to another one. */
const ADDITIONS = /(?:settings|trial|observability|grafana|nats-port|compose)\.yml$/;
/** Variables of the programs that are not ours, and those that every process has. */
const OTHER_VARIABLES =
  /^(?:POSTGRES_|PGDATA$|GF_|GITEA_|SAMPLE_GITEA_|DOCKER_|DISCOVERY_METHOD$|ADMIN_PORT$)/;
const OWN_IMAGE = /^\$\{REGISTRY:-\}([a-z-]+):\$\{VERSION/;
const FILE_SUFFIX = /_FILE$/;

test('there are stack files', () => {
  expect(FILES.map((name) => basename(name))).toEqual(
    expect.arrayContaining(['compose.yml', 'stack.single.yml', 'stack.trial.yml', 'stack.yml']),
  );
});

describe.each(FILES)('%s', (name) => {
  const stack = read(name);
  const services = Object.entries(stack.services);
  const secretsOf = ({ secrets = [] }: Service) =>
    secrets.map((secret) => (typeof secret === 'string' ? { source: secret, target: secret } : secret));

  const configsOf = ({ configs = [] }: Service) =>
    configs.map(({ source }) =>
      readFileSync(join(ROOT, 'deploy', stack.configs?.[source]?.file ?? ''), 'utf8'),
    );

  test('uses images that `make docker` builds, or official ones with a version', () => {
    const known = new Set(IMAGES.map((image) => image.name));
    const unknown = services.flatMap(([service, { image }]) => {
      if (image === undefined) return [];
      const own = OWN_IMAGE.exec(image)?.[1];
      const isFine = own === undefined ? /^\$\{[A-Z_]+:-[a-z/]+:[\w.-]+\}$/.test(image) : known.has(own);
      return isFine ? [] : [`${service}: ${image}`];
    });
    expect(unknown).toEqual([]);
  });

  test('sets only variables that exist', () => {
    const known = new Set<string>(VARIABLE_NAMES);
    const unknown = services.flatMap(([service, { environment = {} }]) =>
      Object.keys(environment)
        .filter((variable) => !OTHER_VARIABLES.test(variable))
        .filter((variable) => !known.has(variable) && !known.has(variable.replace(FILE_SUFFIX, '')))
        .map((variable) => `${service}: ${variable}`),
    );
    expect(unknown).toEqual([]);
  });

  test('passes on secrets only as files', () => {
    const secrets = new Set(STACK_SECRETS.flatMap(({ variable, accepted }) => [variable, accepted]));
    const visible = services.flatMap(([service, { environment = {} }]) =>
      Object.keys(environment)
        .filter((variable) => secrets.has(variable))
        .map((variable) => `${service}: ${variable}`),
    );
    expect(visible).toEqual([]);
  });

  test('gives each service the secrets that its variables name, and no other', () => {
    const differences = services.flatMap(([service, definition]) => {
      const given = secretsOf(definition).map(({ target }) => target);
      const text = [definition.environment, definition.command, ...configsOf(definition)]
        .map((part) => JSON.stringify(part))
        .join('\n');
      const named = [...text.matchAll(/\/run\/secrets\/([a-z_]+)/g)].map(([, secret]) => secret);
      // A secret of an optional variable: `make stack-deploy` sets the path when the operator has given a value.
      const optional = [...text.matchAll(/\$\{WHOOSH_([A-Z_]+)_FILE:-\}/g)].map(([, secret = '']) =>
        secret.toLowerCase(),
      );
      const wanted = [...new Set([...named, ...optional])].toSorted();
      return JSON.stringify(given.toSorted()) === JSON.stringify(wanted)
        ? []
        : [`${service}: has ${given.join(', ')}; its variables name ${wanted.join(', ')}`];
    });
    expect(differences).toEqual([]);
  });

  test('defines the secrets, networks and volumes that it uses', () => {
    const known = new Set(SECRET_NAMES);
    const inBase = ADDITIONS.test(name) ? read('deploy/stack.single.yml') : stack;
    const defined = { ...stack.secrets, ...read('deploy/stack.settings.yml').secrets };
    const sources = (each: Service) => secretsOf(each).map(({ source }) => source);
    const secrets = services.flatMap(([, service]) => sources(service));
    expect(secrets.filter((secret) => !(secret in defined) && !(secret in (inBase.secrets ?? {})))).toEqual(
      [],
    );
    const used = [...secrets, ...Object.values(inBase.services).flatMap(sources)];
    expect(Object.keys(defined).filter((secret) => !known.has(secret) || !used.includes(secret))).toEqual([]);
    expect(Object.entries(defined).filter(([secret, { file }]) => file !== `secrets/${secret}`)).toEqual([]);
    const networks = services.flatMap(([, { networks: used = [] }]) =>
      Array.isArray(used) ? (used as string[]) : Object.keys(used),
    );
    expect(networks.filter((network) => !(network in (inBase.networks ?? {})))).toEqual([]);
    const volumes = services.flatMap(([, { volumes: used = [] }]) =>
      used.flatMap((volume) => (typeof volume === 'string' ? [volume.split(':')[0] ?? ''] : [])),
    );
    expect(volumes.filter((volume) => !/^[/$]/.test(volume) && !(volume in (stack.volumes ?? {})))).toEqual(
      [],
    );
  });
});

test.each(['deploy/stack.single.yml', 'deploy/stack.yml'])(
  'Docker refuses %s without the file with the settings, and names it',
  (name) => {
    const missing = Object.keys(read('deploy/stack.settings.yml').secrets ?? {});
    expect(missing.map((secret) => read(name).secrets?.[secret]?.file)).toEqual([
      expect.stringContaining('-c deploy/stack.settings.yml'),
    ]);
  },
);

test('one machine and several machines run the same services, with the same settings', () => {
  const [one, several] = [read('deploy/stack.single.yml').services, read('deploy/stack.yml').services];
  expect(Object.keys(one).toSorted()).toEqual(Object.keys(several).toSorted());
  const missing = Object.entries(one).flatMap(([service, { environment = {} }]) =>
    Object.keys(environment)
      .filter((variable) => !(variable in (several[service]?.environment ?? {})))
      .map((variable) => `${service}: ${variable}`),
  );
  expect(missing).toEqual([]);
});

test.each(['deploy/stack.single.yml', 'deploy/stack.yml'])(
  '%s passes on every setting that it does not decide',
  async (name) => {
    const [settings, stack] = [read('deploy/stack.settings.yml').services, read(name).services];
    const ignored = [...(await settingsOfServices())].flatMap(([service, variables]) => {
      if (!(service in stack)) return [];
      const given = { ...stack[service]?.environment, ...settings[service]?.environment };
      return variables
        .filter((variable) => !(`${variable}_FILE` in given) && !isDecidedByTheStack(service, variable))
        .filter((variable) => given[variable] !== null && !given[variable]?.includes(`\${${variable}`))
        .map((variable) => `${service}: ${variable}`);
    });
    expect(ignored).toEqual([]);
  },
);

test('with one data machine, no service can move to a machine that joins', () => {
  const files = FILES.filter((name) => /\/stack\.\w+\.yml$/.test(name));
  const free = files.flatMap((name) =>
    Object.entries(read(name).services)
      .filter(
        ([, service]) => service.image && !/\$\{(?:STACK|GITEA)_PLACEMENT/.test(JSON.stringify(service)),
      )
      .map(([service]) => `${name}: ${service}`),
  );
  expect(free).toEqual([]);
});
