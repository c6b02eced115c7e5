import { DEFAULT_MODELS, type KnownAgent } from './known-agent.ts';

export const goose: KnownAgent = {
  protocol: 'acp',
  providers: ['openai'],
  install: 'see the installation page of Goose',
  start: ({ provider, model }) => ({
    command: ['goose', 'acp'],
    variables: {
      GOOSE_PROVIDER: 'openai',
      GOOSE_MODEL: model ?? DEFAULT_MODELS[provider],
      OPENAI_HOST: '{model_url}',
      OPENAI_BASE_PATH: 'v1/chat/completions',
      OPENAI_API_KEY: '{model_token}',
    },
    files: {},
  }),
};
