import { DEFAULT_MODELS, type KnownAgent, npm, type Provider } from './known-agent.ts';

const OPENCODE_PACKAGES: Readonly<Record<Provider, { readonly npm: string; readonly path: string }>> = {
  anthropic: { npm: '@ai-sdk/anthropic', path: '/v1' },
  openai: { npm: '@ai-sdk/openai-compatible', path: '/v1' },
  google: { npm: '@ai-sdk/google', path: '/v1beta' },
};

export const opencode: KnownAgent = {
  protocol: 'acp',
  providers: ['openai', 'anthropic', 'google'],
  install: npm('opencode-ai'),
  start: ({ provider, model }) => {
    const { npm: adapter, path } = OPENCODE_PACKAGES[provider];
    const name = model ?? DEFAULT_MODELS[provider];
    const options = { baseURL: `{model_url}${path}`, apiKey: '{model_token}' };
    return {
      command: ['opencode', 'acp'],
      variables: {
        OPENCODE_CONFIG_CONTENT: JSON.stringify({
          provider: { whoosh: { npm: adapter, options, models: { [name]: {} } } },
          model: `whoosh/${name}`,
          small_model: `whoosh/${name}`,
        }),
        OPENCODE_DISABLE_AUTOUPDATE: '1',
        OPENCODE_DISABLE_MODELS_FETCH: '1',
      },
      files: {},
    };
  },
};
