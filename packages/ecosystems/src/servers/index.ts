export { serverOfContainer } from './container.ts';
export { chooseServer, type ChosenServer, SERVER_KINDS } from './kinds.ts';
export { type ServerKind, type ServerSettings } from './server.ts';
export { isLibrary, systemPackage } from './system-packages.ts';
