/** The operator's list of the images that `image` in `.whoosh.yaml` may name. Names are compared as Docker resolves them. */

const DOCKER_HUB = 'docker.io';
const HOST = /^(?:localhost|[a-z0-9-]+(?:\.[a-z0-9-]+)+|[a-z0-9-]+(?=:))(?::\d{1,5})?$/;
const PATH_PART = /^[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*$/;
const REFERENCE = /^([^@]+?)(?::(\w[\w.-]{0,127}))?(?:@(sha256:[0-9a-f]{64}))?$/;

interface Reference {
  /** With the host, such as `docker.io/library/debian`. */
  readonly name: string;
  /** The digest if there is one, because Docker then ignores the tag. */
  readonly version: string;
}

/**
 * An entry is one image (`host/name:3`, `host/name@sha256:…`), all versions of an image (`host/name:*`), or all images below a path
 * (`host/team/*`).
 */
export function isListedImage(image: string, list: readonly string[]): boolean {
  const wanted = parseReference(image);
  return wanted !== undefined && list.some((entry) => parseEntry(entry)?.(wanted));
}

export function isImageListEntry(entry: string): boolean {
  return parseEntry(entry) !== undefined;
}

function parseEntry(entry: string): ((image: Reference) => boolean) | undefined {
  if (entry.endsWith('/*')) {
    // Two further parts keep Docker Hub from adding `library/`.
    const folder = parseName(`${entry.slice(0, -1)}a/a`)?.slice(0, -'a/a'.length);
    return folder === undefined ? undefined : ({ name }) => name.startsWith(folder);
  }
  if (entry.endsWith(':*')) {
    const listed = parseName(entry.slice(0, -':*'.length));
    return listed === undefined ? undefined : ({ name }) => name === listed;
  }
  const listed = parseReference(entry);
  return listed && (({ name, version }) => name === listed.name && version === listed.version);
}

function parseReference(text: string): Reference | undefined {
  const [, written = '', tag = 'latest', digest] = REFERENCE.exec(text) ?? [];
  const name = parseName(written);
  return name === undefined ? undefined : { name, version: digest ?? tag };
}

function parseName(text: string): string | undefined {
  const [first = '', ...rest] = text.split('/');
  const hasHost = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost');
  const host = hasHost ? first.replace(/^index\.docker\.io$/, DOCKER_HUB) : DOCKER_HUB;
  const path = hasHost ? rest : [first, ...rest];
  if (!HOST.test(host) || !path.every((part) => PATH_PART.test(part))) return undefined;
  return [host, ...(host === DOCKER_HUB && path.length === 1 ? ['library'] : []), ...path].join('/');
}
