export { serverOfContainer } from './container.ts';
export { chooseServer, type ChosenServer, SERVER_KINDS } from './kinds.ts';
export { libraryActivation } from './library-activation.ts';
export { NO_DOCKER } from './no-docker.ts';
export { type ServerKind, type ServerSettings } from './server.ts';
export { sharedLibraries, PROVIDE_PORT_PROBE, systemPackage, usualProgram } from './system-packages.ts';
