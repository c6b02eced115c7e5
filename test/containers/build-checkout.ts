import { buildImages, IMAGES, readImageOptions, sourceVersion } from '@whoosh/launcher';
import { type PrintLine } from '@whoosh/servers';
import { type PreparedEngine } from './prepare-engine.ts';

/** Builds all images from the sources, as `make docker` does. Returns their version. */
export async function buildCheckout({ docker, base }: PreparedEngine, print: PrintLine): Promise<string> {
  const options = readImageOptions({}, await sourceVersion(process.env));
  // The image of agents has nearly all stages, and BuildKit runs the stages of one image side by side.
  const images = IMAGES.toSorted((a, b) => Number(b.target === 'agent') - Number(a.target === 'agent'));
  await buildImages({ ...options, images, nodeImage: base.node, docker, network: 'host', print });
  return options.version;
}
