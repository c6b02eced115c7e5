import { resolve } from 'node:path';
import { isYamlContent } from '@whoosh/lifecycle/config';
import { type Env } from '../run/dev-settings.ts';

/** The sample must not write to the servers of the real WHOOSH. */
export const NAMES_REAL_SERVERS =
  /^(?:WHOOSH_(?:GITEA_|DATABASE_|SIGN_IN|RECEIVERS|N8N_|SLURP_|BACKBEAT_NATS_URL)|BACKBEAT_NATS|NATS_(?!SERVER_))/;

const PATH =
  /^(?:(?:WHOOSH|BACKBEAT|NATS)_\w+_FILE|WHOOSH_(?:HOME|WORK_DIR|MODEL_PRICES)|NODE_EXTRA_CA_CERTS)$/;

/** Returns the settings that name files, with absolute paths. The services run in another folder than the command. */
export function absolutePaths(env: Env, base: string): Record<string, string> {
  const absolute = (path: string): string => (path.startsWith('~') ? path : resolve(base, path));
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => {
      if (!value || (name === 'WHOOSH_MODEL_PRICES' && isYamlContent(value))) return [];
      if (PATH.test(name)) return [[name, absolute(value)]];
      if (name !== 'WHOOSH_ROLES_FILES') return [];
      const files = value.split(/[,\n]/).flatMap((file) => file.trim() || []);
      return [[name, files.map(absolute).join(',')]];
    }),
  );
}
