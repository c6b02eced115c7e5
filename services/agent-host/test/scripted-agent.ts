/**
 * A coding agent for tests: it speaks ACP and does what its script says, one step per prompt. Its home folder keeps the prompts, so that a
 * new process continues with the next step.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { setTimeout as wait } from 'node:timers/promises';
import {
  agent,
  methods,
  ndJsonStream,
  PROTOCOL_VERSION,
  RequestError,
  type SessionConfigOption,
} from '@agentclientprotocol/sdk';
import * as z from 'zod';
import { type Step } from './step.ts';

const home = process.env['HOME'] ?? '';
const prompts = join(home, 'prompts');
const { steps } = JSON.parse(process.env['SCRIPT'] ?? '{"steps":[]}') as { steps: readonly Step[] };
const cancelled = new AbortController();
let folder = '';
let steering: { readonly mode: Step['steering']; readonly resolve: () => void } | undefined;

const SteeringRequest = z.object({
  sessionId: z.string().min(1),
  prompt: z.array(z.object({ type: z.literal('text'), text: z.string() })).min(1),
  _meta: z.object({ steering: z.object({ idleBehavior: z.literal('promptRequired') }) }).optional(),
});

/** With `fixed`, the agent accepts another mode, but does not change to it. */
const modeOption = process.env['MODE_OPTION'];

function configOptions(currentValue: string): SessionConfigOption[] {
  const values = ['auto', 'approve'].map((value) => ({ value, name: value }));
  const options = modeOption === 'grouped' ? [{ group: 'all', name: 'All', options: values }] : values;
  return [{ id: 'approval', name: 'Approval', category: 'mode', type: 'select', currentValue, options }];
}

const connection = agent({ name: 'scripted' })
  .onRequest(methods.agent.initialize, () => ({
    protocolVersion: Number(process.env['ANNOUNCED_VERSION'] ?? PROTOCOL_VERSION),
    agentCapabilities: { loadSession: true },
    agentInfo: { name: process.env['ANNOUNCED_NAME'] ?? 'scripted', version: '1' },
    ...(steps.some((step) => step.steering) && { _meta: { steering: { supported: true } } }),
  }))
  .onRequest('_session/steering', SteeringRequest, ({ params: { prompt, _meta: meta } }) => {
    const { mode, resolve } = steering ?? {};
    steering = undefined;
    writeFileSync(join(home, 'steered'), prompt.map(({ text }) => text).join(''));
    resolve?.();
    if (mode === 'refused') throw RequestError.internalError(undefined, 'The turn cannot be steered.');
    if (mode === 'accepted') return { outcome: 'injected' };
    return { outcome: meta === undefined ? 'startedNewTurn' : 'promptRequired' };
  })
  .onRequest(methods.agent.session.new, ({ params }) => {
    folder = params.cwd;
    return { sessionId: 'session-1', ...(modeOption && { configOptions: configOptions('auto') }) };
  })
  .onRequest(methods.agent.session.setConfigOption, ({ params: { configId, value } }) => {
    writeFileSync(join(home, 'option'), `${configId}=${value}`);
    return { configOptions: configOptions(modeOption === 'fixed' ? 'auto' : String(value)) };
  })
  .onRequest(methods.agent.session.load, ({ params }) => {
    folder = params.cwd;
    return {};
  })
  .onNotification(methods.agent.session.cancel, () => cancelled.abort())
  .onRequest(methods.agent.session.prompt, async ({ params, client }) => {
    const { sessionId, prompt } = params;
    mkdirSync(prompts, { recursive: true });
    const number = readdirSync(prompts).length;
    writeFileSync(
      join(prompts, `${String(number).padStart(3, '0')}.md`),
      prompt.map((part) => (part.type === 'text' ? part.text : '')).join(''),
    );
    const step = steps[number] ?? { says: 'The script has no step for this prompt.' };
    if (step.fails !== undefined) throw RequestError.internalError(undefined, step.fails);
    if (step.callsModel) {
      const url = `${process.env['MODEL_URL']}/v1/messages`;
      const headers = { 'x-api-key': process.env['MODEL_TOKEN'] ?? '' };
      const call = async () => {
        const answer = await fetch(url, { method: 'POST', headers, body: '{}' });
        return answer.ok && !(await answer.text()).includes('event: error');
      };
      let isAnswered = await call();
      while (!isAnswered && step.repeatsCalls && !cancelled.signal.aborted) {
        await wait(10);
        isAnswered = await call();
      }
      if (!isAnswered) return { stopReason: 'end_turn' };
    }
    if (step.plan !== undefined) {
      const entries = step.plan.map((status) => ({ content: 'A part', priority: 'medium' as const, status }));
      await client.notify(methods.client.session.update, {
        sessionId,
        update: { sessionUpdate: 'plan', entries },
      });
    }
    for (const [path, content] of Object.entries(step.files ?? {})) {
      const target = join(folder, path);
      mkdirSync(dirname(target), { recursive: true });
      if (content === null) rmSync(target);
      else writeFileSync(target, content);
    }
    if (step.run !== undefined) execFileSync('sh', ['-c', step.run], { cwd: folder, stdio: 'ignore' });
    if (step.ask !== undefined) {
      const answer = await client.request(methods.client.session.requestPermission, {
        sessionId,
        toolCall: { toolCallId: 'a', title: step.ask, kind: 'execute', rawInput: { command: step.ask } },
        options: [
          { optionId: 'yes', name: 'yes', kind: 'allow_once' },
          { optionId: 'no', name: 'no', kind: 'reject_once' },
        ],
      });
      writeFileSync(join(home, 'permission'), JSON.stringify(answer));
    }
    if (step.steering !== undefined)
      await new Promise<void>((resolve) => (steering = { mode: step.steering, resolve }));
    if (step.stops !== undefined) return { stopReason: step.stops };
    if (step.hangs) {
      writeFileSync(join(home, 'hanging'), '');
      await wait(3_600_000, undefined, { signal: cancelled.signal }).catch(() => undefined);
      return { stopReason: 'cancelled' };
    }
    const text =
      typeof step.says === 'string'
        ? step.says
        : `Ready.\n\n\`\`\`json\n${JSON.stringify(step.says)}\n\`\`\``;
    await client.notify(methods.client.session.update, {
      sessionId,
      update: { sessionUpdate: 'agent_message_chunk', content: { type: 'text', text } },
    });
    return { stopReason: 'end_turn' };
  })
  .connect(
    ndJsonStream(Writable.toWeb(process.stdout), Readable.toWeb(process.stdin) as ReadableStream<Uint8Array>),
  );

await connection.closed;
process.exit(0);
