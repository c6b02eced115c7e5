export { giteaAddress } from './domain/address.ts';
export { giteaContent } from './content.ts';
export { giteaWebhooks } from './domain/deliveries.ts';
export { openGitea } from './gitea.ts';
export { signatureOf } from './domain/signatures.ts';
export { openGiteaSignIn } from './sign-in/open-sign-in.ts';
export { networkProblem } from './http/network-problem.ts';
