import { expect, test } from 'vitest';
import { newSpec } from '../../../test/runtime-contract.ts';
import { agentService } from './agent-service.ts';

const OPTIONS = {
  networkId: 'n',
  constraints: [],
  resources: { cpus: 1, memoryBytes: 1, reservedCpus: 1, reservedMemoryBytes: 1, pidsMax: 1 },
  environment: {},
  labels: {},
  secrets: [],
  mountsDockerSocket: false,
};

test.each([
  ['${{ secrets.TOKEN }}', '${{"{{"}} secrets.TOKEN }}'],
  ['{{{x}}}', '{{"{{"}}{x}}}'],
  ['{"a": {}}', '{"a": {}}'],
])('an issue with %s is no template of Docker', (text, expected) => {
  const { environment } = newSpec();
  const spec = newSpec({ environment: { ...environment, CHORUS_TASK_DESC: text } });
  const service = agentService(spec, OPTIONS);
  expect(service).toHaveProperty(
    'TaskTemplate.ContainerSpec.Env',
    expect.arrayContaining([`CHORUS_TASK_DESC=${expected}`]),
  );
});

test('only the image of a repository gets a program, a user and a work folder below /opt/whoosh', () => {
  const container = (isRepositoryImage: boolean) =>
    agentService(newSpec({ image: 'android:3', isRepositoryImage }), OPTIONS).TaskTemplate;
  expect(container(true)).toMatchObject({
    ContainerSpec: {
      Command: ['/opt/whoosh/agent.sh'],
      User: '1000:1000',
      Mounts: [{ Target: '/opt/whoosh/work' }, { Target: '/tmp' }],
      Env: expect.arrayContaining([
        'WHOOSH_WORK_DIR=/opt/whoosh/work',
        'WHOOSH_REPOSITORY_IMAGE=android:3',
      ]) as string[],
    },
  });
  expect(JSON.stringify(container(false))).not.toMatch(/opt\/whoosh|"User"|WHOOSH_REPOSITORY_IMAGE/);
});

test('a run has the limits of an agent and reserves nothing, so that the tasks that wait for it cannot keep it from its node', () => {
  expect(agentService(newSpec({ ownerKind: 'run' }), OPTIONS).TaskTemplate).toMatchObject({
    Resources: { Limits: { MemoryBytes: 1 }, Reservations: { NanoCPUs: 0, MemoryBytes: 0 } },
  });
});

test.each([
  ['team', false, true],
  ['team', true, false],
  ['run', false, true],
  ['council', false, true],
  ['pool', false, false],
] as const)(
  'the container of a %s, with the Docker socket %s, is isolated: %s',
  (ownerKind, mountsDockerSocket, isIsolated) => {
    expect(agentService(newSpec({ ownerKind }), { ...OPTIONS, mountsDockerSocket })).toHaveProperty(
      'TaskTemplate.ContainerSpec.Env',
      expect.arrayContaining([`WHOOSH_AGENT_ISOLATED=${isIsolated}`]),
    );
  },
);

test.each([
  ['run', 'install', true],
  ['run', 'setup', false],
  ['team', 'install', false],
] as const)(
  'the service of a %s with the role %s is named as an install: %s',
  (ownerKind, role, expected) => {
    expect(agentService(newSpec({ ownerKind, role }), OPTIONS).Name?.endsWith('-install')).toBe(expected);
  },
);

test('only a host with the cache of its node is root, and then owns its secrets', () => {
  const secrets = [{ id: 's', name: 's', file: 'agent_token' as const }];
  const service = (cacheVolume?: string) => agentService(newSpec(), { ...OPTIONS, secrets, cacheVolume });
  expect(service('cache').TaskTemplate).toMatchObject({
    ContainerSpec: {
      User: '0:0',
      Env: expect.arrayContaining(['WHOOSH_NODE_CACHE_DIR=/opt/whoosh/cache']) as string[],
      Mounts: expect.arrayContaining([
        { Type: 'volume', Source: 'cache', Target: '/opt/whoosh/cache' },
      ]) as object[],
      Secrets: [{ File: { UID: '0', Mode: 0o400 } }],
    },
  });
  expect(JSON.stringify(service())).not.toMatch(/CapabilityAdd|"User"|NODE_CACHE/);
});
