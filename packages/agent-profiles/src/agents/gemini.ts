import { type KnownAgent, npm, PROVIDER_VARIABLES } from './known-agent.ts';

export const gemini: KnownAgent = {
  protocol: 'acp',
  providers: ['google'],
  install: npm('@google/gemini-cli'),
  start: ({ model }) => ({
    command: ['gemini', '--acp', ...(model === null ? [] : ['--model', model])],
    variables: { ...PROVIDER_VARIABLES.google, GEMINI_CLI_TRUST_WORKSPACE: 'true' },
    files: {
      '.gemini/settings.json': JSON.stringify({ security: { auth: { selectedType: 'gemini-api-key' } } }),
    },
  }),
};
