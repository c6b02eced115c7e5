/** Runs WHOOSH on one machine or in a Docker Swarm, and saves its data. */
export {
  startEmbeddedPostgres,
  generatedPassword,
  postgresCommand,
} from './servers/postgres/embedded-postgres.ts';
export type { EmbeddedPostgres } from './servers/postgres/embedded-postgres.ts';
export { removeEmbeddedPostgresData } from './servers/postgres/postgres-data.ts';
export { compileCacheDirectory, compiledProgram } from './compiled/compiled-program.ts';
export { withFileLock } from './files/file-lock.ts';
export { freePort } from './servers/free-port.ts';
export { giteaBinary } from './servers/gitea/gitea-binary.ts';
export { type GiteaSettings } from './servers/gitea/app-ini.ts';
export { findGiteaData, giveToServer, removeGiteaData } from './servers/gitea/gitea-data.ts';
export { startGitea, type GiteaServer } from './servers/gitea/gitea-server.ts';
export { natsServerBinary, findNatsServer, NatsServerMissing } from './servers/nats/nats-server-binary.ts';
export { startNatsServer, type NatsServer, type NatsServerOptions } from './servers/nats/nats-server.ts';
export { OwnedProcess, type OwnedProcessOptions } from './processes/owned-process.ts';
export { cacheDirectory, repositoryRoot, stateDirectory } from './paths.ts';
export { identityOf, isRunning, type ProcessIdentity } from './system/process-identity.ts';
export { withProgress, type PrintLine } from './progress.ts';
export { AlreadyRunning, superviseProcesses, type Supervisor } from './processes/supervisor.ts';
export { openDataDirectory, removeServerData } from './run/data-directory.ts';
export { readDevSettings } from './run/dev-settings.ts';
export { type DevFile } from './run/dev-file.ts';
export { giteaProblems } from './run/gitea-problems.ts';
export { startDevRun, type DevRun } from './run/start-dev-run.ts';
export { Rest } from './run/rest.ts';
export { signJwt } from './run/sign-jwt.ts';
export { buildImages } from './stack/build-images.ts';
export { dockerCommand, dockerLines } from './stack/docker-command.ts';
export { dockerProgram } from './stack/docker-program.ts';
export { imageReference, IMAGES, readImageOptions } from './stack/images.ts';
export { removeStack } from './stack/remove-stack.ts';
export { rollOut } from './stack/roll-out.ts';
export { GENERATED_SECRETS, SECRET_NAMES, STACK_SECRETS } from './stack/secrets.ts';
export { sourceVersion } from './stack/source-version.ts';
export { readStackFile, type StackFile } from './stack/stack-file.ts';
export { stackOptions } from './stack/stack-options.ts';
export { secretsDirectory } from './stack/write-secrets.ts';
export { createBackup } from './backup/create-backup.ts';
export { connectAsSetup, type Installation } from './backup/installation.ts';
export { localPostgresClient } from './backup/local-postgres-client.ts';
export { newestMigration } from './backup/newest-migration.ts';
export { openBackup, restoreBackup, type RestoreOptions } from './backup/restore-backup.ts';
export { hasSampleGitea, restoreSampleGitea, saveSampleGitea } from './backup/sample-gitea.ts';
export { buildPage } from './run/build-page.ts';
export { messageOf } from './run/print-error.ts';
export { workingBubblewrap } from './servers/bubblewrap.ts';
export { setupProblems } from './run/setup-problems.ts';
export { installFromCondaForge } from './servers/conda-forge.ts';
export { findExecutables, pathFolders } from './servers/executables.ts';
export { SourceUnavailable } from './servers/program-source.ts';
export { AGENT_PACKAGES, installPackages } from './agents/install-agent.ts';
export { addLauncherCommands } from './commands/commands.ts';
export { unprivilegedUser } from './system/unprivileged-user.ts';
