export { type AddressPolicy, allowedTarget, ForbiddenAddressError } from './allowed-target.ts';
export { isNetwork, type Network, parseNetwork } from './network.ts';
