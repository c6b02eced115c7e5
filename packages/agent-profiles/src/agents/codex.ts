import { DEFAULT_MODELS, type KnownAgent, npm } from './known-agent.ts';

export const codex: KnownAgent = {
  protocol: 'acp',
  providers: ['openai'],
  install: npm('@agentclientprotocol/codex-acp'),
  start: ({ provider, model }) => ({
    command: ['codex-acp'],
    variables: { WHOOSH_MODEL_TOKEN: '{model_token}' },
    files: {
      '.codex/config.toml': [
        `model = ${JSON.stringify(model ?? DEFAULT_MODELS[provider])}`,
        'model_provider = "whoosh"',
        '[model_providers.whoosh]',
        'name = "whoosh"',
        'base_url = "{model_url}/v1"',
        'env_key = "WHOOSH_MODEL_TOKEN"',
        'wire_api = "responses"',
        '',
      ].join('\n'),
    },
  }),
};
