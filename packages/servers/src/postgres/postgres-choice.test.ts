import { describe, expect, test } from 'vitest';
import {
  choosePostgres,
  type FoundPostgres,
  parsePostgresVersion,
  type PostgresOrigin,
} from './postgres-choice.ts';
import { localeArguments } from './postgres-locale.ts';

/** Reads `installed 15.18` as a server in the folder `/installed 15.18`. */
function server(name: string): FoundPostgres {
  const [origin = '', text = ''] = name.split(' ');
  const version = parsePostgresVersion(text);
  if (version === undefined) throw new Error(`no version in ${name}`);
  return { bin: `/${name}`, version, origin: origin as PostgresOrigin };
}

describe('choosePostgres', () => {
  test.each<{ name: string; found: string[]; data?: number; chosen: string | undefined }>([
    {
      name: 'takes the newest installed one',
      found: ['installed 15.18', 'installed 18.6', 'installed 16.2'],
      chosen: 'installed 18.6',
    },
    {
      name: 'compares minor versions as numbers',
      found: ['installed 18.9', 'installed 18.10'],
      chosen: 'installed 18.10',
    },
    {
      name: 'prefers an older installed one to a newer download',
      found: ['conda-forge 18.6', 'installed 15.18'],
      chosen: 'installed 15.18',
    },
    {
      name: 'prefers conda-forge to a newer npm package',
      found: ['npm 18.7', 'conda-forge 18.6'],
      chosen: 'conda-forge 18.6',
    },
    {
      name: 'rejects versions that the migrations do not support',
      found: ['installed 14.20', 'installed 9.6'],
      chosen: undefined,
    },
    {
      name: 'takes a download when the installed one is too old',
      found: ['installed 14.20', 'npm 18.7'],
      chosen: 'npm 18.7',
    },
    {
      name: 'takes the version that wrote the data',
      found: ['installed 18.6', 'installed 15.18'],
      data: 15,
      chosen: 'installed 15.18',
    },
    {
      name: 'takes a download that fits the data',
      found: ['installed 15.18', 'npm 18.7'],
      data: 18,
      chosen: 'npm 18.7',
    },
    {
      name: 'finds none when no version fits the data',
      found: ['installed 18.6', 'installed 15.18'],
      data: 16,
      chosen: undefined,
    },
    { name: 'finds none for data that is too old', found: ['installed 14.20'], data: 14, chosen: undefined },
  ])('$name', ({ found, data, chosen }) => {
    expect(choosePostgres(found.map(server), data)?.bin).toBe(chosen && `/${chosen}`);
  });
});

test.each([
  ['postgres (PostgreSQL) 15.18 (Debian 15.18-0+deb12u1)', { major: 15, minor: 18 }],
  ['postgres (PostgreSQL) 18.6', { major: 18, minor: 6 }],
  ['postgres (PostgreSQL) 9.6.24', { major: 9, minor: 6 }],
  ['postgres (PostgreSQL) 19beta2', undefined],
  ['postgres (PostgreSQL) 20devel', undefined],
  ['18.7.0-beta.19', { major: 18, minor: 7 }],
])('parsePostgresVersion(%j)', (text, version) => expect(parsePostgresVersion(text)).toEqual(version));

test.each([
  [18, 'linux', '--builtin-locale=C.UTF-8'],
  [17, 'darwin', '--builtin-locale=C.UTF-8'],
  [16, 'linux', '--lc-ctype=C.UTF-8'],
  [15, 'darwin', '--lc-ctype=en_US.UTF-8'],
] as const)('PostgreSQL %i on %s gets the locale %s', (major, platform, expected) => {
  expect(localeArguments({ major, minor: 0 }, platform).at(-1)).toBe(expected);
});
