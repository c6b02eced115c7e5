import { type Secret } from '@whoosh/lifecycle/config';
import { type Database } from '@whoosh/db';
import { sha256Hex } from '@whoosh/stdx';
import { jwtVerify } from 'jose';
import { type Kysely } from 'kysely';
import * as z from 'zod';

/** A token of {@link AgentTokens}. Agents of a deployment have a generation. */
const AgentToken = z.object({
  user_id: z.string(),
  role: z.literal('agent'),
  generation: z.int().optional(),
});

interface Attempt {
  readonly joinTokenSha256?: string;
  readonly generation?: number;
}

/** Decides which agents may be connected to NATS: those of a wanted deployment, and those that registered by themselves. */
export class WantedAgents {
  readonly #db: Kysely<Database>;
  readonly #jwtKeys: readonly Uint8Array[];

  constructor(db: Kysely<Database>, jwtSecrets: readonly Secret[]) {
    this.#db = db;
    this.#jwtKeys = jwtSecrets.map((secret) => new TextEncoder().encode(secret.reveal()));
  }

  /** @param password the join token of the deployment, or the token from the registration */
  async mayConnect(agentId: string, password: string): Promise<boolean> {
    if (await this.#isWanted(agentId, { joinTokenSha256: sha256Hex(password) })) return true;
    const token = await this.#verifyToken(password);
    if (token?.user_id !== agentId) return false;
    const { generation } = token;
    return generation === undefined || (await this.#isWanted(agentId, { generation }));
  }

  /** The agents of this list whose deployment has ended. */
  async ended(agentIds: readonly string[]): Promise<Set<string>> {
    if (agentIds.length === 0) return new Set();
    const rows = await this.#db
      .selectFrom('deployments')
      .select('agent_id')
      .where('agent_id', 'in', agentIds)
      .where('desired', '=', 'absent')
      .execute();
    return new Set(rows.map(({ agent_id: id }) => id));
  }

  async #isWanted(agentId: string, { joinTokenSha256, generation }: Attempt): Promise<boolean> {
    let query = this.#db
      .selectFrom('deployments')
      .select('id')
      .where('agent_id', '=', agentId)
      .where('desired', '=', 'present');
    if (joinTokenSha256 !== undefined) query = query.where('join_token_sha256', '=', joinTokenSha256);
    if (generation !== undefined) query = query.where('generation', '=', generation);
    return (await query.executeTakeFirst()) !== undefined;
  }

  async #verifyToken(password: string): Promise<z.infer<typeof AgentToken> | undefined> {
    const verified = await Promise.any(
      this.#jwtKeys.map((key) => jwtVerify(password, key, { algorithms: ['HS256'] })),
    ).catch(() => undefined);
    return AgentToken.safeParse(verified?.payload).data;
  }
}
