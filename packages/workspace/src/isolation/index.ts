export { type OwnFiles, type SandboxBackend } from './backend.ts';
export { containerBackend, landlockAbi, landlockProblem } from './container/container.ts';
export { type Files, staysInside } from './files.ts';
export { type Isolation, noSandbox } from './isolation.ts';
export { sandboxIsolation } from './sandbox-isolation.ts';
export { type Sandbox, type StartedProcess, UNCONFINED } from './sandbox.ts';
export { SYSTEM_FOLDERS, TemporaryFolders } from './temporary-folders.ts';
