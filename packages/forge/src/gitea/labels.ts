import { type Labels } from '../forge.ts';
import { type Label } from '../model.ts';
import { LabelDocument } from './documents.ts';
import { emptyWhenHidden } from './http/errors.ts';
import { type RepositoryScope } from './scope.ts';

export class GiteaLabels implements Labels {
  readonly #scope: RepositoryScope;

  constructor(scope: RepositoryScope) {
    this.#scope = scope;
  }

  async list(): Promise<Label[]> {
    return this.#scope.api.list(await this.#scope.path('labels'), LabelDocument);
  }

  async listInherited(): Promise<Label[]> {
    const { owner } = await this.#scope.get();
    return this.#scope.api
      .list(`/orgs/${encodeURIComponent(owner)}/labels`, LabelDocument)
      .catch(emptyWhenHidden);
  }

  async create(label: Parameters<Labels['create']>[0]): Promise<void> {
    await this.#scope.api.send('POST', await this.#scope.path('labels'), label);
  }

  async delete(id: number): Promise<void> {
    await this.#scope.api.delete(await this.#scope.path(`labels/${id}`));
  }
}
