import { readEnv } from '@whoosh/lifecycle/config';
import { expect, test } from 'vitest';
import * as z from 'zod';
import { dockerAddress, dockerEnv, registryProblems, swarmSettings } from './docker-env.ts';

const Env = z.object(dockerEnv);
const settings = (source: Record<string, string>) => swarmSettings(readEnv(Env, source));

test('an agent may use 1 CPU and 1 GiB, and reserves half of them', () => {
  expect(settings({}).resources).toMatchObject({
    cpus: 1,
    memoryBytes: 2 ** 30,
    reservedCpus: 0.5,
    reservedMemoryBytes: 2 ** 29,
  });
});

test('the token of a registry loses the line break of its file', () => {
  const { registry } = settings({
    WHOOSH_REGISTRY_ADDRESS: 'registry.example.com',
    WHOOSH_REGISTRY_USERNAME: 'whoosh',
    WHOOSH_REGISTRY_TOKEN: ' hunter2\n',
  });
  expect(registry).toEqual({
    serveraddress: 'registry.example.com',
    username: 'whoosh',
    password: 'hunter2',
  });
});

test('a login for a registry needs all of its settings', () => {
  expect(registryProblems({})).toEqual([]);
  expect(registryProblems({ WHOOSH_REGISTRY_USERNAME: 'whoosh' })).toHaveLength(1);
});

test('constraints are a list, and none means the default', () => {
  expect(settings({}).constraints).toBeUndefined();
  expect(
    settings({ WHOOSH_DOCKER_PLACEMENT: 'node.role==worker,node.labels.agents==true' }).constraints,
  ).toEqual(['node.role==worker', 'node.labels.agents==true']);
});

test.each([
  [{}, undefined],
  [{ DOCKER_HOST: 'tcp://a:2375' }, 'tcp://a:2375'],
  [{ DOCKER_HOST: 'tcp://a:2375', WHOOSH_DOCKER_HOST: 'tcp://b:2375' }, 'tcp://b:2375'],
])('with %o, the Docker Engine is at %s', (source, expected) => {
  expect(dockerAddress(readEnv(Env, source))).toBe(expected);
});
