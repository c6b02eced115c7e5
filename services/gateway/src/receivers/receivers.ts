/** The receivers as an administrator sees and tests them. */
import { CallError, type needs } from '@whoosh/contracts';
import { newId } from '@whoosh/lifecycle';
import { chatRequest } from '../domain/chat-request.ts';
import { type Receiver } from '../domain/webhook-request.ts';
import { nextStep } from '../domain/webhook-result.ts';
import { postEvent } from './post-event.ts';

export class Receivers {
  readonly #all: readonly Receiver[];
  readonly #problemOf: (name: string) => string | undefined;

  constructor(all: readonly Receiver[], problemOf: (name: string) => string | undefined = () => undefined) {
    this.#all = all;
    this.#problemOf = problemOf;
  }

  list(): needs.ReceiverView[] {
    return this.#all.map(({ name, chat }) => ({
      name,
      format: chat ?? 'events',
      problem: this.#problemOf(name) ?? null,
    }));
  }

  async test(name: string, by: string): Promise<needs.ReceiverView> {
    const { chat, url } = this.#all.find((each) => each.name === name) ?? {};
    if (url === undefined)
      throw new CallError('not_found', `There is no receiver ${name}. \`whoosh receivers\` lists them.`);
    if (chat === undefined)
      throw new CallError(
        'failed_precondition',
        `${name} is a program, which could mistake a test for an event.`,
      );
    const need = {
      heading: 'Test',
      where: '',
      title: 'WHOOSH writes here when it needs you',
      details: `${by} has sent this test.`,
      url: '',
    };
    const request = chatRequest(chat, url, need, newId());
    const result = await postEvent(request, Buffer.from(request.body), {
      receiver: { isN8n: false, chat },
      signal: new AbortController().signal,
    });
    const step = nextStep(result, { attempts: 1, ageMs: 0 });
    return {
      name,
      format: chat,
      problem: step.kind === 'done' ? null : (step.problem ?? 'It asks for a later attempt.'),
    };
  }
}
