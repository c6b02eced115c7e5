/**
 * An own role file changes one member of a council. Gateway, council, orchestrator and agents are real processes; the test takes the place
 * of the monitor.
 */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { councils, type deployments, type ReplyOf, tasks } from '@whoosh/contracts';
import { taskWithBody } from '@whoosh/contracts/testing';
import { FakeServices, openTestEnvironment } from '@whoosh/outbox/testing';
import { until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startServices } from './start-services.ts';

const ROLE = `
roles:
  - id: eng-lead
    system_prompt: Distrust every new library.
    image: agent-with-browsers:7
    profile: careful
`;
/** The first author writes its manifest, and the second one never answers. Their prompts stay in their home folders. */
const AGENTS = `
agents:
  - { id: quick, command: [sh, -c, 'echo Sell tea. > docs/kickoff/kickoff-manifest.json; echo Written.', '{prompt_file}'] }
  - { id: careful, command: [sh, -c, 'sleep 600', '{prompt_file}'] }
`;
const SLOW = { timeoutMs: 90_000, everyMs: 250 };

test('the prompt, the image and the profile of an own role reach its agent, and the other roles stay', async () => {
  const environment = await openTestEnvironment({
    service: 'monitor',
    streams: ['WHOOSH_EVENTS', 'WHOOSH_INBOX', 'WHOOSH_AGENTS', 'WHOOSH_DEAD', 'WHOOSH_TRANSCRIPTS'],
  });
  await using monitor = new FakeServices<councils.CouncilView>(environment, {
    noun: 'council',
    list: councils.listCouncils,
  });
  const directory = await mkdtemp(join(tmpdir(), 'whoosh-roles-'));
  environment.resources.defer(() => rm(directory, { recursive: true }));
  const file = join(directory, 'own.yaml');
  await writeFile(file, ROLE);
  const { rest, workDirectory } = await startServices(environment, {
    council: { WHOOSH_ROLES_FILES: file },
    orchestrator: { WHOOSH_AGENTS: AGENTS },
  });

  const brief = taskWithBody({ kind: 'brief', title: 'Design Brief: tea', body: 'Sell tea.' });
  const task = await monitor.storeTask(brief);
  await monitor.publishTaskEvent(tasks.taskOpened, task);
  const { id } = await monitor.until(task.id, () => true);
  const members = async () => {
    const path = `/api/v1/deployments?owner_id=${id}`;
    return (await rest.get<ReplyOf<typeof deployments.listDeployments>>(path)).items;
  };
  const promptOf = async (role: string) => {
    const path = join(workDirectory, `${task.id}.1`, role, 'home/prompt.md');
    return await until(() => readFile(path, 'utf8').catch(() => undefined), {
      ...SLOW,
      describe: `the prompt of ${role}`,
    });
  };
  try {
    expect(await promptOf('eng-lead')).toContain('Distrust every new library.');
    expect(await promptOf('product-manager')).toContain('You decide what is built');
    const started = Object.fromEntries((await members()).map((one) => [one.role, one]));
    expect(started['eng-lead']).toMatchObject({
      image: 'agent-with-browsers:7',
      profile_agent_id: 'profile:careful',
    });
    expect(started['product-manager']).toMatchObject({
      image: expect.stringMatching(/^whoosh-agent:/),
      profile_agent_id: 'profile:quick',
    });
  } finally {
    const principal = { kind: 'user', id: 'admin', role: 'admin' } as const;
    await monitor.bus.call(councils.cancelCouncil, { id }, { principal });
    await until(async () => (await members()).every(({ status }) => status === 'removed'), {
      ...SLOW,
      describe: 'the end of all agents',
    });
  }
}, 240_000);
