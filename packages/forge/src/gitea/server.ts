import * as z from 'zod';
import { type Server } from '../model.ts';
import { type Api } from './http/api.ts';

/** Gitea counts 1.x. Forgejo has counted from 7 since it left Gitea 1.22, and mostly appends `+gitea-1.22.0`. */
const FIRST_FORGEJO_MAJOR = 7;
/** The minor versions of Gitea, and the major ones of Forgejo, that the tests cover, for real or by their known differences. */
const TESTED = { Gitea: { first: 22, last: 26 }, Forgejo: { first: 13, last: 13 } };

/** Nothing is cached, so an upgrade or another connection applies at once. */
export async function readServer(api: Api): Promise<Server> {
  const { version } = await api.get('/version', z.object({ version: z.string() }));
  return describeServer(version);
}

/** A version that cannot be read, such as that of a development build, gets only what every supported server has. */
export function describeServer(version: string): Server {
  const [, major = 0, minor = 0] = (/^v?(\d+)\.(\d+)/.exec(version) ?? []).map(Number);
  const isForgejo = version.includes('+gitea-') || major >= FIRST_FORGEJO_MAJOR;
  const isGiteaFrom = (first: number): boolean => !isForgejo && (major > 1 || minor >= first);
  const product = isForgejo ? 'Forgejo' : 'Gitea';
  const capabilities = {
    checkEvents: isGiteaFrom(24),
    jobLogs: isGiteaFrom(25),
    signInScopes: isGiteaFrom(23),
  };
  const { first, last } = TESTED[product];
  const counted = isForgejo ? major : major === 1 ? minor : 0;
  const warnings = [
    (counted < first || counted > last) &&
      `WHOOSH is tested with ${isForgejo ? `Forgejo ${first}` : `Gitea 1.${first} to 1.${last}`}, and not with this version.`,
    !capabilities.jobLogs && 'Agents may get no logs of failed jobs of Actions, only their status.',
    !capabilities.checkEvents &&
      'No webhook reports the results of CI, so WHOOSH finds them later, by polling.',
  ];
  return { product, version, capabilities, warnings: warnings.filter((warning) => warning !== false) };
}
