import * as z from 'zod';
import { type Server } from '../model.ts';
import { type Api } from './http/api.ts';

/** Gitea counts 1.x. Forgejo has counted from 7 since it left Gitea 1.22, and mostly appends `+gitea-1.22.0`. */
const FIRST_FORGEJO_MAJOR = 7;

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
  return {
    product: isForgejo ? 'Forgejo' : 'Gitea',
    version,
    capabilities: { checkEvents: isGiteaFrom(24), jobLogs: isGiteaFrom(25) },
  };
}
