import * as z from 'zod';
import { ForgeError, isForgeError } from '../errors.ts';
import { type Webhooks } from '../forge.ts';
import { type Webhook } from '../model.ts';
import { listOf, Text } from './documents.ts';
import { parse } from './http/api.ts';
import { type RepositoryScope } from './scope.ts';
import { readServer } from './server.ts';

/** `pull_request` includes reviews and comments on pull requests. */
const EVENTS = ['issues', 'issue_comment', 'push', 'pull_request'];

const HookDocument = z.object({
  id: z.number(),
  active: z.boolean(),
  events: listOf(z.string()),
  config: z.object({ url: Text }),
});

export function giteaWebhooks(scope: RepositoryScope): Webhooks {
  const { api } = scope;

  /** A server drops an event that it does not know without an error, so a webhook with it would never look complete. */
  async function events(): Promise<string[]> {
    const { capabilities } = await readServer(api);
    return capabilities.checkEvents ? [...EVENTS, 'status'] : EVENTS;
  }

  return {
    async list(): Promise<Webhook[]> {
      const hooks = await api.list(await scope.path('hooks'), HookDocument).catch(explain);
      const wanted = hooks.length === 0 ? [] : await events();
      return hooks.map(({ id, active, events, config: { url } }) => ({
        id,
        url,
        isComplete: active && wanted.every((event) => events.includes(event)),
      }));
    },

    async create(url: string, secret: string): Promise<number> {
      const config = { url, content_type: 'json', secret };
      const hook = { type: 'gitea', active: true, events: await events(), config };
      const response = await api.send('POST', await scope.path('hooks'), hook).catch(explain);
      return parse(HookDocument, response).id;
    },

    async delete(id: number): Promise<void> {
      await api.delete(await scope.path(`hooks/${id}`)).catch(explain);
    },
  };
}

function explain(cause: unknown): never {
  if (!isForgeError(cause, 'forbidden')) throw cause;
  throw new ForgeError('forbidden', 'The bot may not manage webhooks.', { cause });
}
