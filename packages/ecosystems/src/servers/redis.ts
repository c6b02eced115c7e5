import {
  firstValue,
  printLines,
  type ServerCommands,
  type ServerKind,
  type ServerSettings,
  withIpv6,
} from './server.ts';

const string = (text: string) => `"${text.replaceAll(/["\\]/g, '\\$&')}"`;

function commands(program: string, { user = 'default', password }: ServerSettings): ServerCommands {
  const lines = [
    'save ""',
    ...(password ? [`requirepass ${string(password)}`] : []),
    ...(user === 'default'
      ? []
      : [`user ${string(user)} on ${password ? string(`>${password}`) : 'nopass'} ~* &* +@all`]),
  ];
  return {
    run: `${printLines(lines)} >{data}/conf && exec ${program} {data}/conf --dir {data} --port {port} --bind 127.0.0.1 ${withIpv6('::1')}`,
    ready: 'port',
  };
}

export const REDIS: ServerKind = {
  names: ['redis'],
  title: 'Redis',
  port: 6379,
  versions: ['6.2', '7.0', '7.2', '7.4', '8.6', '8.8'],
  defaultVersion: '8.8',
  settings: ['user', 'password'],
  words: /redis|valkey/i,
  clients: { 'redis-cli': 'redis-cli -p {port}' },
  images: /(?:^|\/)redis$/,
  packages: (version) => [`redis-server=${version}`],
  commands: (settings) => commands('redis-server', settings),
  readContainer: (env, option, image) => ({
    // The official image ignores these variables.
    password:
      option('--requirepass') ??
      (image.includes('bitnami') ? firstValue(env, ['REDIS', 'VALKEY'], 'PASSWORD') : undefined),
    port: option('--port') ?? firstValue(env, ['REDIS', 'VALKEY'], 'PORT_NUMBER'),
  }),
};

export const VALKEY: ServerKind = {
  ...REDIS,
  names: ['valkey'],
  title: 'Valkey',
  versions: ['9.0', '9.1'],
  defaultVersion: '9.1',
  clients: { 'valkey-cli': 'valkey-cli -p {port}', 'redis-cli': 'valkey-cli -p {port}' },
  images: /(?:^|\/)valkey$/,
  packages: (version) => [`valkey-server=${version}`],
  commands: (settings) => commands('valkey-server', settings),
};
