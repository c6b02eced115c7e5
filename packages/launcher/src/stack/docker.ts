/** `make docker`: builds all images. `PUSH=true` also pushes them to `REGISTRY`. */
import { messageOf } from '../run/print-error.ts';
import { runToEnd } from '../run/run-to-end.ts';
import { loadEnvironment } from '../files/load-environment.ts';
import { buildImages } from './build-images.ts';
import { dockerProgram } from './docker-program.ts';
import { readImageOptions } from './images.ts';
import { sourceVersion } from './source-version.ts';

const print = (line: string) => console.log(line);
const env = loadEnvironment();
try {
  const options = readImageOptions(env, await sourceVersion(env));
  const docker = await dockerProgram();
  const network = env['DOCKER_BUILD_NETWORK'] || undefined;
  const names = await buildImages({ ...options, docker, network, print });
  if (env['PUSH'] === 'true') {
    for (const name of names)
      await runToEnd({ what: `pushing ${name}`, file: docker, args: ['push', name] }, print);
  }
} catch (cause) {
  console.error(messageOf(cause));
  process.exit(1);
}
