import { git } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { type OwnTrigger } from '../intake/triggers/trigger-checker.ts';
import { RepositoryStore } from '../repositories/store.ts';
import { type Service } from '../shared/service.ts';
import { TaskStore } from '../tasks/store.ts';
import { getSubmodule } from './get-submodule.ts';

interface Needs {
  readonly forge: Forge;
  readonly isRequested: OwnTrigger;
}

export function wireSubmodules({ bus, db, clock }: Service, needs: Needs): void {
  const stores = { repositories: new RepositoryStore(), tasks: new TaskStore() };
  bus.serve(git.getSubmodule, getSubmodule({ ...needs, ...stores, db, clock }));
}
