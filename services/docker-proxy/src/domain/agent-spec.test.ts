import { describe, expect, test } from 'vitest';
import { checkAgent, checkSecret, isAgentNetwork, isManaged } from './agent-spec.ts';

const LABELS = { 'whoosh.managed': 'true' };
const CONTAINER = {
  Image: 'whoosh-agent:1',
  Args: ['agent-host'],
  Env: ['CHORUS_AGENT_ID=a'],
  Labels: LABELS,
  Init: true,
  ReadOnly: true,
  CapabilityDrop: ['ALL'],
  DNSConfig: { Nameservers: ['127.0.0.1'], Options: ['timeout:1'] },
  Mounts: [
    { Type: 'volume', Target: '/work', Source: '' },
    { Type: 'tmpfs', Target: '/tmp', Source: '', TmpfsOptions: { SizeBytes: 1, Mode: 0o1777 } },
  ],
  Secrets: [
    {
      SecretID: 's',
      SecretName: 'agent-token',
      File: { Name: 'agent_token', UID: '1000', GID: '1000', Mode: 0o400 },
    },
  ],
};
const TASK = {
  RestartPolicy: { Condition: 'none' },
  Networks: [{ Target: 'n' }],
  Placement: { Constraints: ['node.role==worker'] },
  Resources: {
    Limits: { NanoCPUs: 1, MemoryBytes: 1, Pids: 1 },
    Reservations: { NanoCPUs: 1, MemoryBytes: 1 },
  },
  ContainerSpec: CONTAINER,
};
const AGENT = {
  Name: 'whoosh-agent-1',
  Labels: LABELS,
  Mode: { Replicated: { Replicas: 1 } },
  EndpointSpec: { Mode: 'dnsrr' },
  TaskTemplate: TASK,
};
const withTask = (over: object) => ({ ...AGENT, TaskTemplate: { ...TASK, ...over } });
const withContainer = (over: object) => withTask({ ContainerSpec: { ...CONTAINER, ...over } });
const withMount = (mount: object) => withContainer({ Mounts: [mount] });
const check = (body: unknown, allowsSocket = false) =>
  checkAgent(body, { allowsSocket, capabilities: ['SETUID'], cache: { volume: 'cache', folder: '/cache' } });
const CACHE = { Type: 'volume', Source: 'cache', Target: '/cache' };
const SOCKET = { Type: 'bind', Source: '/var/run/docker.sock', Target: '/var/run/docker.sock' };

test('an agent is allowed, and passes unchanged', () => {
  expect(check(AGENT)).toEqual({ value: AGENT });
});

test('an agent may have the program and the user of the agent image', () => {
  const agent = withContainer({ Command: ['/opt/whoosh/agent.sh'], User: '1000:1000' });
  expect(check(agent)).toEqual({ value: agent });
});

test('a host may be root with the listed capabilities, and have the cache of its node', () => {
  const agent = withContainer({ User: '0:0', CapabilityAdd: ['SETUID'], Mounts: [CACHE] });
  expect(check(agent)).toEqual({ value: agent });
});

describe('rejects a service that', () => {
  test.each([
    ['has no label', { ...AGENT, Labels: {} }],
    ['takes the name under which others find Gitea', { ...AGENT, Name: 'gitea' }],
    ['has another label', { ...AGENT, Labels: { 'whoosh.managed': 'false' } }],
    ['has no label on its containers', withContainer({ Labels: {} })],
    ['mounts a folder of the node', withMount({ Type: 'bind', Source: '/', Target: '/host' })],
    ['mounts the Docker socket', withMount(SOCKET)],
    [
      'mounts the volume of another service',
      withMount({ Type: 'volume', Source: 'postgres', Target: '/data' }),
    ],
    [
      'mounts a folder of the node with a volume driver',
      withMount({
        Type: 'volume',
        Target: '/host',
        VolumeOptions: { DriverConfig: { Options: { type: 'none', o: 'bind', device: '/' } } },
      }),
    ],
    ['mounts another volume as the cache', withMount({ ...CACHE, Source: 'postgres' })],
    [
      'gives the cache a driver',
      withMount({ ...CACHE, VolumeOptions: { DriverConfig: { Options: { device: '/' } } } }),
    ],
    ['mounts a named pipe', withMount({ Type: 'npipe', Source: 'docker_engine', Target: '/x' })],
    ['adds capabilities', withContainer({ CapabilityAdd: ['SYS_ADMIN'] })],
    ['resolves names on the internet', withContainer({ DNSConfig: { Nameservers: ['1.1.1.1'] } })],
    ['keeps the DNS server of Docker', withContainer({ DNSConfig: undefined })],
    ['keeps capabilities', withContainer({ CapabilityDrop: [] })],
    ['can write to its root file system', withContainer({ ReadOnly: false })],
    ['runs as another user', withContainer({ User: 'root' })],
    ['replaces the program that takes its rights away', withContainer({ Command: ['/bin/sh'] })],
    ['has special privileges', withContainer({ Privileges: { Seccomp: { Mode: 'unconfined' } } })],
    ['changes settings of the kernel', withContainer({ Sysctls: { 'net.ipv4.ip_forward': '1' } })],
    ['reads a config of another service', withContainer({ Configs: [{ ConfigID: 'c' }] })],
    ['names an option in lower case, which Docker accepts', withContainer({ capabilityadd: ['SYS_ADMIN'] })],
    ['publishes a port', { ...AGENT, EndpointSpec: { Mode: 'dnsrr', Ports: [{ TargetPort: 22 }] } }],
    ['joins a second network', withTask({ Networks: [{ Target: 'n' }, { Target: 'whoosh_default' }] })],
    ['joins a network by the old field', { ...AGENT, Networks: [{ Target: 'whoosh_default' }] }],
    ['takes the name of another service', withTask({ Networks: [{ Target: 'n', Aliases: ['whoosh'] }] })],
    ['has no limits', withTask({ Resources: {} })],
    ['runs on all nodes', { ...AGENT, Mode: { Global: {} } }],
    ['installs a plugin', withTask({ Runtime: 'plugin', PluginSpec: { Remote: 'evil' } })],
    ['is no object', 'agent'],
  ])('%s', (_what, body) => {
    expect(check(body)).toEqual({ problem: expect.any(String) as string });
  });
});

test('the Docker socket needs the setting, and opens no other folder', () => {
  expect(check(withMount(SOCKET), true)).toHaveProperty('value');
  expect(check(withMount({ ...SOCKET, Source: '/' }), true)).toHaveProperty('problem');
});

test('a secret needs the label, and has no driver', () => {
  const secret = { Name: 'agent-token', Labels: LABELS, Data: 'dG9rZW4=' };
  expect(checkSecret(secret)).toEqual({ value: secret });
  expect(checkSecret({ ...secret, Labels: {} })).toHaveProperty('problem');
  expect(checkSecret({ ...secret, Driver: { Name: 'vault' } })).toHaveProperty('problem');
});

test('only an object with the label was made for an agent', () => {
  expect(isManaged({ ID: 'i', Spec: { Labels: LABELS } })).toBe(true);
  expect(isManaged({ ID: 'i', Spec: { Labels: {} } })).toBe(false);
  expect(isManaged(undefined)).toBe(false);
});

test.each([
  ['chorus_net', true],
  ['whoosh_chorus_net', true],
  ['whoosh_default', false],
  ['host', false],
])('agents may join the network %s: %s', (Name, expected) => {
  expect(isAgentNetwork({ Name }, 'chorus_net')).toBe(expected);
});
