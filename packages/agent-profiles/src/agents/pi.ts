import { DEFAULT_MODELS, type KnownAgent, npm, type Provider } from './known-agent.ts';

const PI_APIS: Readonly<Record<Provider, { readonly api: string; readonly path: string }>> = {
  anthropic: { api: 'anthropic-messages', path: '' },
  openai: { api: 'openai-completions', path: '/v1' },
  google: { api: 'google-generative-ai', path: '/v1beta' },
};

export const pi: KnownAgent = {
  protocol: 'acp',
  providers: ['openai', 'anthropic', 'google'],
  install: npm('@earendil-works/pi-coding-agent pi-acp'),
  start: ({ provider, model }) => {
    const { api, path } = PI_APIS[provider];
    const name = model ?? DEFAULT_MODELS[provider];
    const whoosh = {
      baseUrl: `{model_url}${path}`,
      api,
      apiKey: '{model_token}',
      models: [{ id: name }],
    };
    return {
      command: ['pi-acp'],
      variables: { PI_OFFLINE: '1' },
      files: {
        '.pi/agent/models.json': JSON.stringify({ providers: { whoosh } }),
        '.pi/agent/settings.json': JSON.stringify({
          defaultProvider: 'whoosh',
          defaultModel: name,
          quietStartup: true,
        }),
      },
    };
  },
};
