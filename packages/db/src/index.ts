export { openDatabase, type DatabaseSettings, type OpenDatabaseOptions } from './database.ts';
export { AdvisoryLock, type AdvisoryLockOptions, lockKey } from './advisory-lock.ts';
export { batched } from './batched.ts';
export { type Address, connectClient } from './connect-client.ts';
export { databaseHealth, type DatabaseHealth } from './health.ts';
export { installationId } from './installation-id.ts';
export { LockConnection } from './lock-connection.ts';
export { migrateOnStart, type MigrateOnStartOptions } from './migrate-on-start.ts';
export { MIGRATIONS_DIRECTORY, readMigrations, type MigrationFile } from './migration-files.ts';
export {
  forceVersion,
  migrate,
  MigrationError,
  migrationState,
  type MigrateOptions,
  type MigrationOptions,
  type MigrationState,
} from './migrations.ts';
export { isInRepositories } from './repository-filter.ts';
export { readSnapshot } from './snapshot.ts';
export type * from './schema.ts';
export { type DB as Database } from './schema.ts';
export { isForeignKeyViolation, isUniqueViolation, isRetryable } from './sqlstate.ts';
export { transaction, TRANSACTION_ATTEMPTS_MAX } from './transaction.ts';
export { untilAvailable } from './until-available.ts';
export { type HasWork, type WatchedJob, WorkWatch } from './work-watch.ts';
