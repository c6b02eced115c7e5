import { type Forge } from '@whoosh/forge';
import { type Service } from '../../base/service.ts';
import { type Repository } from '../domain/repository.ts';

export interface CallDeps extends Service {
  readonly forge: Forge;
  readonly scanNow: () => void;
  readonly beginTriggerEvents: (repository: Repository) => Promise<void>;
}
