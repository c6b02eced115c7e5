export { type AddressPolicy, allowedTarget, ForbiddenAddressError } from './allowed-target.ts';
export { isAllowedAddress, isNetwork, type Network, parseNetwork } from './network.ts';
