import { type Bus } from '@whoosh/bus';
import { type Connection } from '@whoosh/db';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type EntityWriter } from '@whoosh/outbox/entities';
import { type Clock } from '@whoosh/stdx';
import { type BeatSource } from './backbeat/beat-source.ts';
import { type CouncilSettings } from './config.ts';
import { type CouncilType } from './entities.ts';
import { type CouncilMetrics } from './metrics.ts';
import { type Role } from './roles.ts';

/** What calls, consumers and jobs share. */
export interface Parts {
  readonly bus: Bus;
  readonly db: Connection;
  readonly writer: EntityWriter;
  readonly clock: Clock;
  readonly newId: () => string;
  readonly log: Log;
  readonly settings: CouncilSettings;
  readonly metrics: CouncilMetrics;
  readonly councilType: CouncilType;
  readonly roles: ReadonlyMap<string, Role>;
  readonly beats: BeatSource;
}
