import { type Agent } from '../../agents/domain/agent.ts';
import { type Deployment } from './deployment.ts';

/** An agent that scale-up or the pool has started, with what it does. */
export interface PoolAgent {
  readonly deployment: Pick<Deployment, 'id' | 'role' | 'status' | 'retryAt'>;
  /** Undefined before it has registered. */
  readonly activity: Agent['activity'] | undefined;
}
