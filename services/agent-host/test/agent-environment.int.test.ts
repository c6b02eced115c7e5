import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readProfiles } from '@whoosh/agent-profiles/read';
import { processesWith } from '@whoosh/lifecycle';
import { type EnvironmentPlan, planRepository } from '@whoosh/environment-plan';
import { readRulesFile } from '@whoosh/repository-rules';
import { assert } from '@whoosh/stdx';
import { quietLog } from '@whoosh/testkit';
import { Cache, createEnvironment } from '@whoosh/workspace';
import { noSandbox } from '@whoosh/workspace/isolation';
import { afterEach, expect, test, vi } from 'vitest';
import { CommandAgent } from '../src/coding-agent/command-agent.ts';
import { sharedProfileVariables } from '../src/coding-agent/domain/variables.ts';
import { endAgentPrograms, prepareAgent } from '../src/coding-agent/environment.ts';

afterEach(() => void vi.unstubAllEnvs());

function writePrograms(folder: string, programs: Readonly<Record<string, string>>): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), text, { mode: 0o755 });
}

function openEnvironment(folder: string, run: string, plan: Partial<EnvironmentPlan>) {
  const [rules, log] = [readRulesFile(''), quietLog()];
  assert(typeof rules !== 'string', 'an empty file is valid');
  const refuse = () => Promise.reject(new Error('Without an install, nothing is checked out.'));
  return createEnvironment({
    plan: {
      ...planRepository(rules, { paths: [], texts: new Map() }, { today: '', isIsolated: false }),
      ...plan,
    },
    repositoryKey: 'repository',
    defaultBranch: undefined,
    source: { checkOut: refuse, restore: refuse },
    cache: new Cache({ folder: join(folder, 'cache'), isShared: true, mibMax: 100, log }),
    isolation: noSandbox(),
    folder,
    gitConfig: undefined,
    run,
    timeoutMs: 100_000,
    transcript: { newId: randomUUID, add: () => undefined },
    report: () => undefined,
    signal: new AbortController().signal,
    log,
  });
}

test("the commands of a repository get the profile's variables, except those for the model", () => {
  const variables = { REGISTRY_TOKEN: 'for-setup', KEY: '{model_token}', URL: '{model_url}/v1' };
  expect(sharedProfileVariables({ variables })).toEqual({ REGISTRY_TOKEN: 'for-setup' });
});

test("the coding agent and its helper run on WHOOSH's Node with the profile's settings, and its commands get the repository's", async () => {
  const impostor = '#!/bin/sh\necho repository';
  const env = {
    OPENAI_BASE_URL: 'repository',
    ANTHROPIC_MODEL: 'repository',
    NODE_OPTIONS: '--invalid',
    MODE: 'test',
  };
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh environment-'));
  const [checkout, home, run] = [join(folder.path, 'checkout'), join(folder.path, 'home'), randomUUID()];
  writePrograms(join(checkout, 'bin'), { node: impostor, pi: impostor, 'my-agent': impostor });
  const programs = join(folder.path, 'programs');
  const script = 'pi; node; echo $OPENAI_BASE_URL ${ANTHROPIC_MODEL-none} $MODE; sleep 600 >/dev/null 2>&1 &';
  writePrograms(programs, {
    'my-agent': `#!/usr/bin/env node\nconsole.log(process.version); child_process = require('child_process'); child_process.execSync(${JSON.stringify(script)}, { stdio: 'inherit' });`,
    pi: '#!/usr/bin/env node\nconsole.log(process.version);',
  });
  vi.stubEnv('PATH', `${programs}:/usr/bin:/bin`);
  const services = [{ name: 'idle', run: 'sleep 600', ready: 'true' }];
  await using environment = openEnvironment(folder.path, run, { services, path: ['bin'], env });
  const workspace = await environment.open({ checkout, home });
  const known = readProfiles({ WHOOSH_AGENT_COMMAND: 'my-agent {prompt_file}' }, undefined).profiles[0];
  assert(known, 'the command gives a profile');
  const profile = { ...known, variables: { OPENAI_BASE_URL: '{model_url}' } };
  const place = { profile, isolation: noSandbox(), checkout, home, run };
  const prepared = await prepareAgent({ ...place, workspace, model: { url: 'relay', key: 'key' } });
  const ignore = () => undefined;
  const agent = new CommandAgent({
    ...place,
    ...prepared,
    onEvent: ignore,
    onUpdate: ignore,
    log: quietLog(),
  });

  const { message } = await agent.prompt('Work', new AbortController().signal);
  expect(message).toBe(`${process.version}\n${process.version}\nrepository\nrelay none test\n`);
  const before = await processesWith('WHOOSH_RUN', run);
  await endAgentPrograms(run);
  const after = await processesWith('WHOOSH_RUN', run);
  expect(after).toHaveLength(before.length - 1);
  expect(after).not.toEqual([]);
});
