import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import {
  isOwner,
  KeyFileError,
  newPrivateKey,
  readSigner,
  readTrustedKeys,
  type SignaturePolicy,
  type Signer,
  vouchedKeyName,
} from '@whoosh/beat-signatures';
import { type Secret } from '@whoosh/lifecycle/config';
import { DEPLOYED_AGENT_PREFIX } from '../agents/domain/agent-id.ts';

const VARIABLE = 'WHOOSH_AGENT_VOUCHER_KEY';
/** Reading a key needs a name. A voucher does not use it. */
const ANY_NAME = 'voucher';

/**
 * The signing key of one agent of one attempt. This service writes the private half into a file for the agent and does not keep it.
 */
export interface AgentKey {
  /** PEM, PKCS #8. */
  readonly privateKey: string;
  /** The value of the header `Backbeat-Key`: the public key and its voucher. */
  readonly name: string;
}

/** Creates keys for agents, with a voucher for each. So the list of trusted keys does not need the ids of future agents. */
export class AgentKeys {
  readonly #voucherKey: KeyObject;
  readonly #cluster: string;

  /** @throws KeyFileError when the voucher key is not an Ed25519 key in PEM */
  constructor(voucherKey: Secret, cluster: string) {
    this.#voucherKey = readSigner(ANY_NAME, voucherKey.reveal()).privateKey;
    this.#cluster = cluster;
  }

  /** Claims that are signed with the key and stored after `untilMs` (Unix milliseconds) are rejected. */
  issue(agent: string, untilMs: number): AgentKey {
    const privateKey = newPrivateKey();
    const request = { cluster: this.#cluster, agent, key: createPrivateKey(privateKey), untilMs };
    return { privateKey, name: vouchedKeyName(this.#voucherKey, request) };
  }

  /**
   * A key for the claims of WHOOSH itself, which only this process has. Undefined when the voucher key may not vouch for this agent:
   * its claims would be rejected.
   */
  ownSigner(agent: string, trusted: SignaturePolicy['keys']): Signer | undefined {
    const voucher = createPublicKey(this.#voucherKey);
    const listed = [...trusted.values()];
    if (listed.length > 0 && !listed.some((one) => one.key.equals(voucher) && isOwner(one, agent)))
      return undefined;
    const privateKey = createPrivateKey(newPrivateKey());
    const request = { cluster: this.#cluster, agent, key: privateKey };
    return { keyName: vouchedKeyName(this.#voucherKey, request), privateKey };
  }
}

interface VoucherVariables {
  readonly WHOOSH_AGENT_VOUCHER_KEY?: Secret | undefined;
  readonly BACKBEAT_KEYS?: string | undefined;
}

/** When the list of trusted keys is known here, it must contain our voucher key for all agents that we start. */
export function voucherProblems({
  WHOOSH_AGENT_VOUCHER_KEY: secret,
  BACKBEAT_KEYS: list,
}: VoucherVariables): string[] {
  if (secret === undefined) return [];
  try {
    const own = createPublicKey(readSigner(ANY_NAME, secret.reveal()).privateKey);
    const listed = list === undefined ? undefined : readList(list);
    const isListed = listed?.some(
      (trusted) => trusted.key.equals(own) && isOwner(trusted, DEPLOYED_AGENT_PREFIX),
    );
    return (isListed ?? true)
      ? []
      : [`${VARIABLE}: BACKBEAT_KEYS must have its public key, with the owner ${DEPLOYED_AGENT_PREFIX}*`];
  } catch (cause) {
    if (!(cause instanceof KeyFileError)) throw cause;
    return [`${VARIABLE}: ${cause.message}`];
  }
}

/** Undefined for an invalid list, which is reported separately. */
function readList(list: string) {
  try {
    return [...readTrustedKeys(list).values()];
  } catch (cause) {
    if (!(cause instanceof KeyFileError)) throw cause;
    return undefined;
  }
}
