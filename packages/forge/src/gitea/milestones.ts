import * as z from 'zod';
import { type Milestones } from '../forge.ts';
import { Text } from './documents.ts';
import { parse } from './http/api.ts';
import { recover } from './http/errors.ts';
import { type RepositoryScope } from './scope.ts';

export function giteaMilestones(scope: RepositoryScope): Milestones {
  const { api } = scope;
  // The API does not name the page of a milestone.
  const schema = async () => {
    const { url } = await scope.get();
    return z
      .object({ id: z.number(), title: z.string(), description: Text, state: z.enum(['open', 'closed']) })
      .transform((milestone) => ({ ...milestone, url: `${url}/milestone/${milestone.id}` }));
  };
  return {
    list: async () => api.list(await scope.path('milestones'), await schema(), { state: 'all' }),
    create: async (milestone) =>
      parse(await schema(), await api.send('POST', await scope.path('milestones'), milestone)),
    async close(id) {
      await api
        .send('PATCH', await scope.path(`milestones/${id}`), { state: 'closed' })
        .catch(recover(undefined, 'not_found'));
    },
  };
}
