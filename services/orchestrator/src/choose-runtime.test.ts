import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readEnv } from '@whoosh/lifecycle/config';
import { newRegistry } from '@whoosh/lifecycle/telemetry';
import { quietLog } from '@whoosh/testkit';
import { afterAll, expect, test } from 'vitest';
import { Env } from './config.ts';
import { DockerClient } from './docker/docker-client.ts';
import { DockerMetrics } from './docker/docker-metrics.ts';
import { chooseRuntime } from './choose-runtime.ts';

const directory = mkdtempSync(join(tmpdir(), 'runtime-'));
afterAll(() => rmSync(directory, { recursive: true }));

const withoutDocker = { WHOOSH_DOCKER_ENABLED: 'false' };

test.each([
  [{}, 'swarm', false],
  [{ WHOOSH_AGENT_RUNTIME: 'none' }, undefined, true],
  [withoutDocker, undefined, true],
  [{ ...withoutDocker, WHOOSH_AGENT_RUNTIME: 'swarm' }, undefined, true],
  [{ ...withoutDocker, ENVIRONMENT: 'development' }, 'process', true],
  [{ ...withoutDocker, WHOOSH_AGENT_RUNTIME: 'process' }, 'process', true],
])('with %o, agents run in: %s', async (variables, kind, isChosen) => {
  const env = readEnv(Env, {
    WHOOSH_AUTH_JWT_SECRET: 'a secret of at least 32 characters',
    WHOOSH_STATE_DIR: directory,
    WHOOSH_WORK_DIR: directory,
    ...variables,
  });
  const chosen = await chooseRuntime(env, {
    docker: new DockerClient('unix:///nowhere/docker.sock'),
    installation: 'test',
    metrics: new DockerMetrics(newRegistry('test')),
    log: quietLog(),
  });
  expect({ kind: chosen.runtime?.kind, isChosen: chosen.isChosen }).toEqual({ kind, isChosen });
});
