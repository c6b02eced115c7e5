import { type Bus } from '@whoosh/bus';
import { type Connection } from '@whoosh/db';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { type Clock } from '@whoosh/stdx';
import { type TeamType } from './entities.ts';
import { type ComposerMetrics } from './metrics.ts';
import { type TeamComposer } from './team-composer.ts';

/** What calls, consumers and jobs share. */
export interface Parts {
  readonly bus: Bus;
  readonly db: Connection;
  readonly writer: EntityWriter;
  readonly clock: Clock;
  readonly newId: () => string;
  readonly log: Log;
  readonly metrics: ComposerMetrics;
  readonly teamType: TeamType;
  readonly composer: TeamComposer;
}
