import { type PostgresOrigin } from '../postgres-choice.ts';
import { type ProgramSource } from '../../install/program-source.ts';

/** Installs PostgreSQL into a folder that does not exist yet. Its programs are then in `bin/`. */
export interface PostgresSource extends ProgramSource {
  readonly name: Exclude<PostgresOrigin, 'installed'>;
  /** The pinned version. Its first number is the major version. */
  readonly version: string;
  /** Printed after the installation, before the advice how to get another PostgreSQL. */
  readonly warning?: string;
}
