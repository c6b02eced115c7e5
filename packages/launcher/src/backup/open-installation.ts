import { findComposeContainers } from './compose-installation.ts';
import { type Installation } from './installation.ts';
import { type LocalOptions, openLocalInstallation } from './local-installation.ts';
import { findStackContainers, openContainers } from './stack-installation.ts';

/** `STACK` chooses a stack in Docker Swarm. Otherwise it is the WHOOSH of `make run-dev`, or the servers that the environment names. */
export async function openInstallation(options: LocalOptions, isCompose = false): Promise<Installation> {
  if (isCompose) return await openContainers(await findComposeContainers(options));
  return options.env['STACK']
    ? await openContainers(await findStackContainers(options))
    : await openLocalInstallation(options);
}
