import { git } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { type Service } from '../../base/service.ts';
import { RepositoryStore } from '../../repositories/store.ts';
import { type OwnTrigger } from '../../tasks/own-trigger.ts';
import { TaskStore } from '../../tasks/store.ts';
import { getSubmodule } from './get-submodule.ts';

interface Needs {
  readonly forge: Forge;
  readonly isRequested: OwnTrigger;
}

export function wireSubmodules({ bus, db, clock }: Service, needs: Needs): void {
  const stores = { repositories: new RepositoryStore(), tasks: new TaskStore() };
  bus.serve(git.getSubmodule, getSubmodule({ ...needs, ...stores, db, clock }));
}
