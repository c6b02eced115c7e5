const DOCKER_HUB = 'docker.io';

/**
 * Whether Docker pulls this image from this registry. Docker sends a login to whichever registry the image names, and a role can name
 * any image.
 *
 * @param address as for `docker login`: a host, or a URL
 */
export function isFromRegistry(image: string, address: string): boolean {
  const host = /^([^/]*[.:][^/]*|localhost)\//.exec(image)?.[1] ?? DOCKER_HUB;
  return normalizeHost(host) === normalizeHost(address);
}

function normalizeHost(address: string): string {
  const host = address
    .trim()
    .toLowerCase()
    .replace(/^https?:\/\//, '')
    .replace(/(?::443)?(?:\/.*)?$/, '');
  return /^(?:index|registry-1|registry\.hub|hub)\.docker\.(?:io|com)$/.test(host) ? DOCKER_HUB : host;
}
