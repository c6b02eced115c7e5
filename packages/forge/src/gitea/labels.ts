import { type Labels } from '../forge.ts';
import { type Label } from '../model.ts';
import { LabelDocument } from './documents.ts';
import { emptyWhenHidden } from './http/errors.ts';
import { type RepositoryScope } from './scope.ts';

export function giteaLabels(scope: RepositoryScope): Labels {
  const { api } = scope;

  return {
    async list(): Promise<Label[]> {
      return api.list(await scope.path('labels'), LabelDocument);
    },

    async listInherited(): Promise<Label[]> {
      const { owner } = await scope.get();
      return api.list(`/orgs/${encodeURIComponent(owner)}/labels`, LabelDocument).catch(emptyWhenHidden);
    },

    async create(label: Parameters<Labels['create']>[0]): Promise<void> {
      await api.send('POST', await scope.path('labels'), label);
    },

    async delete(id: number): Promise<void> {
      await api.delete(await scope.path(`labels/${id}`));
    },
  };
}
