/** In which order the services of a stack get a new version. */

/** Others need them, or wait for them. An older docker-proxy can refuse the agents of a newer orchestrator. */
const FIRST = ['nats', 'postgres', 'gitea', 'sample', 'setup', 'docker-proxy'];
/** On one machine, they are away for some seconds during their update. */
const LAST = ['pulse', 'gateway'];

/**
 * Groups of services, to be updated one after the other. So a small machine starts few programs at a time, and a broken version stops the
 * update while the gateway still answers.
 */
export function updateGroups(services: readonly string[]): string[][] {
  const middle = services.filter((name) => !FIRST.includes(name) && !LAST.includes(name));
  const known = (names: readonly string[]) => names.filter((name) => services.includes(name));
  return [known(FIRST), middle, ...known(LAST).map((name) => [name])].filter((group) => group.length > 0);
}
