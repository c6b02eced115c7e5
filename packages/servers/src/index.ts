/** Finds, installs and starts NATS, PostgreSQL, Gitea and other programs on this machine. */
export * from './files/index.ts';
export * from './messages/index.ts';
export * from './processes/index.ts';
export * from './paths.ts';
export {
  AGENT_PACKAGES,
  agentPrograms,
  installAgent,
  installPackages,
  packagesOf,
} from './agents/install-agent.ts';
export { NoSandbox, workingBubblewrap } from './bubblewrap/bubblewrap.ts';
export { digestSources } from './compiled/build-cache.ts';
export { compileCacheDirectory, compiledProgram } from './compiled/compiled-program.ts';
export { type GiteaFiles, type GiteaSettings } from './gitea/app-ini.ts';
export { findGitea, giteaBinary, GiteaMissing } from './gitea/gitea-binary.ts';
export {
  copyDatabase,
  findGiteaData,
  giteaFiles,
  giveToServer,
  openGiteaData,
  removeGiteaData,
} from './gitea/gitea-data.ts';
export { giteaCommand, type GiteaServer, startGitea } from './gitea/gitea-server.ts';
export { installFromCondaForge } from './install/conda-forge.ts';
export { download } from './install/download.ts';
export { findExecutables, pathFolders } from './install/executables.ts';
export { SourceUnavailable } from './install/program-source.ts';
export { findNatsServer, natsServerBinary, NatsServerMissing } from './nats/nats-server-binary.ts';
export {
  type NatsServer,
  natsServerCommand,
  type NatsServerOptions,
  startNatsServer,
} from './nats/nats-server.ts';
export {
  acceptsSessions,
  type EmbeddedPostgres,
  generatedPassword,
  postgresCommand,
  startEmbeddedPostgres,
} from './postgres/embedded-postgres.ts';
export { stopOrphanedPostgres } from './postgres/orphaned-postgres.ts';
export { findPostgres, INSTALLATIONS } from './postgres/postgres-binaries.ts';
export { parsePostgresVersion } from './postgres/postgres-choice.ts';
export { removeEmbeddedPostgresData } from './postgres/postgres-data.ts';
