import * as z from 'zod';
import { type Capabilities, type Server } from '../model.ts';
import { type Api } from './http/api.ts';
import { recover, REFUSALS } from './http/errors.ts';

type Product = 'Gitea' | 'Forgejo';

/** The first release with each capability. Gitea 1.27 is release 27, and was followed by 28.0. */
const SINCE: Readonly<Record<Product, Partial<Record<keyof Capabilities, number>>>> = {
  Gitea: { checkEvents: 24, jobLogs: 25, signInScopes: 23 },
  Forgejo: { jobLogs: 16 },
};
/** The releases that the tests cover, for real or by their known differences. */
const KNOWN = {
  Gitea: { first: 22, last: 28, text: 'Gitea 1.22 to 28' },
  Forgejo: { first: 13, last: 17, text: 'Forgejo 13 to 17' },
};

const VersionDocument = z.object({ version: z.string() });

/** Nothing is cached, so an upgrade or another connection applies at once. */
export async function readServer(api: Api): Promise<Server> {
  const { version } = await api.get('/version', VersionDocument);
  return describeServer(version, await readProduct(api, version));
}

/** Forgejo mostly appends `+gitea-1.22.0` to its version, and always has an API of its own. */
async function readProduct(api: Api, version: string): Promise<Product> {
  if (version.includes('+gitea-')) return 'Forgejo';
  // Forgejo has never had such a version, so the request can be saved.
  if (/^v?1\.2[2-9]\./.test(version)) return 'Gitea';
  const own = await api
    .with({ isProbe: true })
    .get('/api/forgejo/v1/version', VersionDocument)
    .catch(recover(undefined, ...REFUSALS));
  return own === undefined ? 'Gitea' : 'Forgejo';
}

/** A version that cannot be read, such as that of a development build, gets only what every supported server has. */
export function describeServer(version: string, product: Product): Server {
  const [, major = 0, minor = 0] = (/^v?(\d+)\.(\d+)/.exec(version) ?? []).map(Number);
  const release = product === 'Gitea' && major === 1 ? minor : major;
  const has = (name: keyof Capabilities): boolean => release >= (SINCE[product][name] ?? Infinity);
  const capabilities = {
    checkEvents: has('checkEvents'),
    jobLogs: has('jobLogs'),
    signInScopes: has('signInScopes'),
  };
  const { first, last, text } = KNOWN[product];
  const warnings = [
    release < first && `WHOOSH knows ${text}, and is not tested with this version.`,
    release > last && `WHOOSH knows ${text}, and treats this newer version like ${product} ${last}.`,
    !capabilities.jobLogs && 'Agents may get no logs of failed jobs of Actions, only their status.',
    !capabilities.checkEvents &&
      'No webhook reports the results of CI, so WHOOSH finds them later, by polling.',
  ];
  return { product, version, capabilities, warnings: warnings.filter((warning) => warning !== false) };
}
