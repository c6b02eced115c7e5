import { dockerProgram } from '@whoosh/launcher';
import { type PrintLine } from '@whoosh/servers';
import { type BaseImages, baseImages } from './base-images.ts';
import { startEngine } from './engine.ts';

export interface PreparedEngine {
  /** The Docker client. */
  readonly docker: string;
  readonly base: BaseImages;
}

/** Gives the engine at `DOCKER_HOST` the base images. Without this variable, it starts an engine and sets the variable. */
export async function prepareEngine(
  resources: AsyncDisposableStack,
  print: PrintLine,
): Promise<PreparedEngine> {
  const docker = await dockerProgram();
  process.env['DOCKER_HOST'] ||= resources.use(await startEngine(docker)).host;
  print(`The Docker Engine is at ${process.env['DOCKER_HOST']}.`);
  const base = await baseImages(docker, print);
  print(`The base images are ${Object.values(base).join(', ')}.`);
  return { docker, base };
}
