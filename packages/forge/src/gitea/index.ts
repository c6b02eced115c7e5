export { giteaAddress } from './address.ts';
export { giteaWebhooks } from './deliveries.ts';
export { type GiteaOptions } from './http/requests.ts';
export { openGitea } from './gitea.ts';
