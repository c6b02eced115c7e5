export { providerFailure } from './replies.ts';
export { startTestProvider, type TestProvider } from './start-test-provider.ts';
export {
  type Answer,
  FAILURE_KINDS,
  type FailureName,
  type ProviderCall,
  type ProviderReply,
} from './types.ts';
