export { INSTALL_SUFFIX, isInstallService } from './agent-name.ts';
export { companyProxyOf } from './company-proxy.ts';
export { EgressProxy } from './egress-proxy.ts';
export { EgressMetrics } from './metrics.ts';
export { egressEnv, proxySettings } from './settings.ts';
