/** Real servers and processes on one machine, for the dev run and for tests. */
export { startEmbeddedPostgres, generatedPassword, postgresCommand } from './embedded-postgres.ts';
export type { EmbeddedPostgres, EmbeddedPostgresOptions } from './embedded-postgres.ts';
export { removeEmbeddedPostgresData } from './postgres-data.ts';
export { withFileLock } from './file-lock.ts';
export { freePort } from './free-port.ts';
export { giteaBinary, GiteaMissing } from './gitea/gitea-binary.ts';
export { type GiteaSettings } from './gitea/app-ini.ts';
export { findGiteaData, removeGiteaData } from './gitea/gitea-data.ts';
export { startGitea, type GiteaOptions, type GiteaServer } from './gitea/gitea-server.ts';
export { natsServerBinary, findNatsServer, NatsServerMissing } from './nats-server-binary.ts';
export type { NatsServerBinaryOptions } from './nats-server-binary.ts';
export { startNatsServer, type NatsServer, type NatsServerOptions } from './nats-server.ts';
export { OwnedProcess, type OwnedProcessOptions } from './owned-process.ts';
export { cacheDirectory, repositoryRoot, stateDirectory } from './paths.ts';
export { identityOf, isRunning, type ProcessIdentity } from './process-identity.ts';
export { withProgress, type PrintLine } from './progress.ts';
export {
  AlreadyRunning,
  superviseProcesses,
  type Supervisor,
  type SupervisorOptions,
} from './supervise/supervisor.ts';
export { type ProcessSpec, type ProcessState } from './supervise/supervised-process.ts';
export { openDataDirectory, removeServerData } from './dev/data-directory.ts';
export { readDevSettings, DevSettingsError, type DevSettings } from './dev/dev-settings.ts';
export { type DevFile } from './dev/dev-file.ts';
export { giteaProblems } from './dev/gitea-problems.ts';
export { startDevRun, type DevRun } from './dev/start-dev-run.ts';
export { Rest, RestFailure } from './dev/rest.ts';
export { signJwt } from './dev/sign-jwt.ts';
export { buildImages, type BuildOptions } from './stack/build-images.ts';
export { dockerCommand, dockerLines } from './stack/docker-command.ts';
export { dockerProgram } from './stack/docker-program.ts';
export { imageReference, type ImageOptions, IMAGES, readImageOptions } from './stack/images.ts';
export { removeStack } from './stack/remove-stack.ts';
export { rollOut, type RollOutOptions } from './stack/roll-out.ts';
export { GENERATED_SECRETS, SECRET_NAMES, STACK_SECRETS } from './stack/secrets.ts';
export { sourceVersion } from './stack/source-version.ts';
export { stackOptions } from './stack/stack-options.ts';
export { secretsDirectory } from './stack/write-secrets.ts';
export { createBackup, type BackupOptions } from './backup/create-backup.ts';
export { connectAsSetup, type Installation } from './backup/installation.ts';
export { localPostgresClient } from './backup/local-postgres-client.ts';
export { newestMigration } from './backup/newest-migration.ts';
export { openBackup, restoreBackup, type RestoreOptions } from './backup/restore-backup.ts';
export { reportResults, runTests, selectedFiles } from './checks/run-tests.ts';
export { hasSampleGitea, restoreSampleGitea, saveSampleGitea } from './backup/sample-gitea.ts';
