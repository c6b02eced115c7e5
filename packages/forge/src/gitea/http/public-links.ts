/** From Gitea 1.26, links follow the host of the request, which can be an internal one. People need the server's ROOT_URL. */
import * as z from 'zod';
import { isForgeError } from '../../errors.ts';
import { type Connection } from '../../forge.ts';
import { publicLink } from '../domain/server-urls.ts';
import { REFUSALS } from './errors.ts';
import { type GiteaRequests, type GiteaResponse, type RequestLimits } from './requests.ts';

/** No route shows ROOT_URL. This one needs no scope, and builds its own link from it. */
const PROBE_PATH = '/licenses/MIT';
const ROOT_KEPT_MS = 3_600_000;
const LINK_FIELDS = ['html_url', 'clone_url'];

const ProbeDocument = z.object({ url: z.url({ protocol: /^https?$/ }) });

export class PublicLinks {
  readonly #requests: GiteaRequests;
  readonly #roots = new WeakMap<Connection, { readonly root: string | undefined; readonly until: number }>();

  constructor(requests: GiteaRequests) {
    this.#requests = requests;
  }

  /** Changes the links of an object, or of the entries of a list. The adapter passes on no deeper link. */
  async rewrite({ method, data }: GiteaResponse, limits: RequestLimits): Promise<void> {
    const documents = [data].flat().filter(hasLink);
    if (documents.length === 0) return;
    const root = await this.#findRoot(limits).catch((error: unknown) => {
      // A write has taken effect, so its caller must get the result.
      if (method === 'GET') throw error;
    });
    if (root === undefined) return;
    for (const document of documents)
      for (const field of LINK_FIELDS)
        if (typeof document[field] === 'string') document[field] = publicLink(document[field], root);
  }

  async #findRoot({ signal, retriesMax, timeoutMs }: RequestLimits): Promise<string | undefined> {
    const { connection } = this.#requests;
    if (connection === undefined) return undefined;
    const known = this.#roots.get(connection);
    if (known !== undefined && performance.now() < known.until) return known.root;
    let root = known?.root;
    try {
      const limits = { signal, retriesMax, timeoutMs, isProbe: true };
      const { data } = await this.#requests.send('GET', PROBE_PATH, undefined, limits);
      root = ProbeDocument.safeParse(data).data?.url;
    } catch (error) {
      if (known === undefined && !isForgeError(error, ...REFUSALS)) throw error;
    }
    this.#roots.set(connection, { root, until: performance.now() + ROOT_KEPT_MS });
    return root;
  }
}

/** Users have a link too, but the adapter does not read it. */
function hasLink(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && 'html_url' in value && !('login' in value);
}
