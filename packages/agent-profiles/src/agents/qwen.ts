import { DEFAULT_MODELS, type KnownAgent, npm, PROVIDER_VARIABLES } from './known-agent.ts';

export const qwen: KnownAgent = {
  protocol: 'acp',
  providers: ['openai'],
  install: npm('@qwen-code/qwen-code'),
  start: ({ provider, model }) => ({
    command: ['qwen', '--acp', '--auth-type', 'openai'],
    variables: { ...PROVIDER_VARIABLES.openai, OPENAI_MODEL: model ?? DEFAULT_MODELS[provider] },
    files: {},
  }),
};
