/** A real NATS server, a real database and a real Gitea for each test. */
export { freePort } from '@whoosh/devkit';
export { browserOptions, browserPath } from './browser-path.ts';
export { bundledProgram } from './bundled-program.ts';
export { cloneDatabase, type TestDatabase } from './clone-database.ts';
export { installCodingAgent, TEST_AGENT_NAMES, type TestAgentName } from './coding-agents.ts';
export { connectEach } from './connect-each.ts';
export { crashPoints } from './crash-points.ts';
export { findTestBubblewrap } from './find-test-bubblewrap.ts';
export { ON_GITEA, openTestForge, type TestForge, usesGitea } from './forge/open-test-forge.ts';
export { type Person } from './forge/memory-person.ts';
export { type ForgeFault, ForgeWatch } from './forge/forge-watch.ts';
export { registerRunner } from './gitea/actions-runner.ts';
export type { ActionsRunner, JobResult, JobStep, TakenJob } from './gitea/actions-runner.ts';
export { openTestGitea, type TestGitea } from './gitea/open-test-gitea.ts';
export { GiteaPerson, GiteaRefusal } from './gitea/person.ts';
export type { GiteaComment, GiteaIssue, GiteaPull, NewIssue } from './gitea/person.ts';
export { useQuickHooks } from './gitea/quick-hooks.ts';
export { quickToken } from './gitea/quick-token.ts';
export {
  authorizeInGitea,
  GITEA_PASSWORD,
  type GiteaAccount,
  signInOnPage,
  signInWithGitea,
} from './gitea/sign-in.ts';
export { startGiteaProxy } from './gitea/proxy.ts';
export type { GiteaFault, GiteaProxy, Interceptor, ProxiedRequest, ProxiedResponse } from './gitea/proxy.ts';
export { compiledProgram } from '@whoosh/devkit';
export { INHERITED_VARIABLES, WITHOUT_DOCKER } from './inherited-variables.ts';
export { OtlpReceiver, type Span } from './otlp-receiver.ts';
export * from './provider/index.ts';
export { quietLog } from './quiet-log.ts';
export { refusedSubjects } from './refused-subjects.ts';
export { startServiceProcess, type ServiceProcess } from './service-process.ts';
export { sharePythonLayer } from './share-python-layer.ts';
export { startNats } from './start-nats.ts';
export type { TestNats, TestNatsOptions } from './start-nats.ts';
export { startNatsCluster } from './start-nats-cluster.ts';
export type { TestNatsCluster, TestNatsClusterOptions } from './start-nats-cluster.ts';
export { startTcpProxy, type TcpProxy } from './start-tcp-proxy.ts';
export { startTransactionPooler, type TransactionPooler } from './start-transaction-pooler.ts';
export { TestClock } from './test-clock.ts';
export { timed } from './time-use.ts';
export { until, type UntilOptions } from './until.ts';
