/** Starts, supervises and identifies processes. */
export { BoundedLog } from './bounded-log.ts';
export { stopOrphanedAgents } from './orphaned-agents.ts';
export { OwnedProcess, type OwnedProcessOptions } from './owned-process.ts';
export { runInherited, runProgram } from './run-program.ts';
export { readRunState, runningSupervisor, runStateFile, stopOrphanedProcesses } from './run-state.ts';
export { stopSignals } from './stop-signals.ts';
export { type ProcessSpec } from './supervised-process.ts';
export { AlreadyRunning, superviseProcesses, Supervisor } from './supervisor.ts';
export { freePort, freePortNear } from '../system/free-port.ts';
export { identityOf, isRunning, type ProcessIdentity } from '../system/process-identity.ts';
export { findRegistryNetworks } from '../system/registry-networks.ts';
export { type UnprivilegedUser, unprivilegedUser } from '../system/unprivileged-user.ts';
