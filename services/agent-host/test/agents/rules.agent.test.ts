/** The written rules of the base branch reach the provider, whichever files a coding agent loads by itself. */
import { startTestProvider, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { startHost } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { AGENTS, DONE, hostOptions, PATIENT, TASK, writesHello } from './real-agents.ts';

const RULE = 'Greetings end with a newline.';
const OTHER_RULE = 'Prices are whole cents.';

test.each(AGENTS)('%s sends the rules of the repository to its provider', async (name) => {
  const write = writesHello(name);
  const requests: string[] = [];
  await using provider = await startTestProvider({
    answer(call) {
      requests.push(call.text);
      return write(call);
    },
  });
  await using gateway = await TestGateway.start(TASK, {
    'AGENTS.md': `## Rules from reviews\n\n- ${RULE}\n`,
    '.goosehints': `${OTHER_RULE}\n`,
  });
  gateway.modelUrl = provider.url;
  await using host = await startHost(gateway, await hostOptions(name));
  await until(() => gateway.results.length > 0, { ...PATIENT, describe: () => host.log() });
  expect(gateway.results[0]).toMatchObject(DONE);
  const first = requests.find((text) => text.includes(TASK.title));
  expect(first).toContain(RULE);
  expect(first).toContain(OTHER_RULE);
});
