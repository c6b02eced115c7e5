import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Answer, startTestProvider, until } from '@whoosh/testkit';
import { expect, test } from 'vitest';
import { feedback } from '../earlier-work.ts';
import { startHost } from '../start-host.ts';
import { TestGateway } from '../test-gateway.ts';
import { ACP_AGENTS, DONE, FINAL, hostOptions, PATIENT, TASK } from './real-agents.ts';

const WISH = 'Also mention the pelican.';
const ANSWERED = { ...DONE, answers: [{ feedback: 1, answer: 'fixed', text: 'It is mentioned.' }] };

const CASES = [
  { name: 'claude', turns: 1 },
  { name: 'codex', turns: 1 },
  { name: 'pi', turns: 2 },
] as const;

test.each(CASES.filter(({ name }) => ACP_AGENTS.includes(name)))(
  '$name answers a comment that arrives while it works, in turn $turns',
  async ({ name, turns }) => {
    const afterWish: Answer[] = [{ shell: 'echo pelican > hello.txt' }];
    await using provider = await startTestProvider({
      answer: ({ text, step }) => {
        if (text.includes(WISH))
          return afterWish.shift() ?? { text: `\`\`\`json\n${JSON.stringify(ANSWERED)}\n\`\`\`` };
        // With steering, the turn goes on until the comment arrives.
        return step < (turns === 1 ? 20 : 1) ? { shell: 'touch hello.txt; sleep 3' } : FINAL;
      },
    });
    await using gateway = await TestGateway.start(TASK);
    gateway.modelUrl = provider.url;
    await using host = await startHost(gateway, await hostOptions(name));
    const patient = { ...PATIENT, describe: () => host.log() };
    await until(() => existsSync(join(host.folder, 'checkout/hello.txt')), patient);
    gateway.task = { ...gateway.task, feedback: [feedback(1, WISH)] };
    await until(() => gateway.results.length > 0, patient);

    expect(provider.rejections).toEqual([]);
    expect(gateway.results[0]).toMatchObject({ ...ANSWERED, feedback: 1 });
    expect(gateway.read(gateway.task.branch, 'hello.txt')).toBe('pelican\n');
    expect(host.log().match(/turn ended/g)).toHaveLength(turns);
    expect(provider.calls.at(-1)?.text.split(WISH)).toHaveLength(2);
    await until(
      () => gateway.transcript.some(({ kind, text }) => kind === 'prompt' && text.includes(WISH)),
      patient,
    );
  },
);
