import { type LookupAddress, type LookupOptions, promises as dns } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { callbackify } from 'node:util';
import { isAllowedAddress, type Network } from './network.ts';
import { shareLookups } from './shared-lookups.ts';

const sharedLookup = shareLookups(dns.lookup);
const lookup = callbackify(async (name: string, options: LookupOptions) => {
  // A request listens for the errors of its socket only after this turn of the event loop.
  await setImmediate();
  return await sharedLookup(name, options);
});

export interface AddressPolicy {
  /** Internal networks that are allowed. Other internal addresses get no connection. */
  readonly networks: readonly Network[];
  /** Networks that count as internal although their addresses are public, such as those of this machine. */
  readonly internal?: readonly Network[];
  /** The setting with the allowed networks, for the error message. */
  readonly setting: string;
}

/** The host leads to an internal address that the operator has not allowed. */
export class ForbiddenAddressError extends Error {
  override readonly name = 'ForbiddenAddressError';

  constructor(host: string, { setting }: AddressPolicy) {
    super(`${host} is an internal address. To allow it, add its network to ${setting}`);
  }
}

/**
 * Options for `net.connect` and `http.request` that connect to allowed addresses only. `host` is a name or an IP address without brackets.
 *
 * @throws ForbiddenAddressError for an IP address. For a name, the connection fails with this error.
 */
export function allowedTarget(host: string, policy: AddressPolicy): { host: string; lookup: LookupFunction } {
  // Node looks up names only, so an IP address needs its own check.
  if (isIP(host) !== 0 && !isAllowedAddress(host, policy.networks, policy.internal))
    throw new ForbiddenAddressError(host, policy);
  return { host, lookup: allowedLookup(policy) };
}

/** Resolves a host name to its allowed addresses only. */
function allowedLookup(policy: AddressPolicy): LookupFunction {
  return (hostname, options, callback) => {
    lookup(hostname, options, (error, addresses: LookupAddress[]) => {
      const allowed = (error ? [] : addresses).filter(({ address }) =>
        isAllowedAddress(address, policy.networks, policy.internal),
      );
      const [first] = allowed;
      if (error || first === undefined) callback(error ?? new ForbiddenAddressError(hostname, policy), '', 0);
      else if (options.all) callback(null, allowed);
      else callback(null, first.address, first.family);
    });
  };
}
