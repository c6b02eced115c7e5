import { type ProviderCall, providerFailure, type ProviderReply } from '@whoosh/testkit/provider';

/** A short limit in the middle of an answer. The host cannot repeat such a call, so it pauses the agent as for a long limit. */
export function limitAfterOutput({ api }: Pick<ProviderCall, 'api'>): { reply: ProviderReply } {
  const begun = providerFailure(api, 'unfinished_stream', { isStream: true });
  const error = { type: 'error', error: { type: 'rate_limit_error', message: 'Try again in 1s.' } };
  return { reply: { ...begun, body: `${begun.body}event: error\ndata: ${JSON.stringify(error)}\n\n` } };
}
