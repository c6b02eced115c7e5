import { DEFAULT_MODELS, type KnownAgent } from './known-agent.ts';

export const openhands: KnownAgent = {
  protocol: 'acp',
  providers: ['openai'],
  install: 'uv tool install --python 3.12 openhands',
  start: ({ provider, model }) => {
    const llm = {
      model: `openai/${model ?? DEFAULT_MODELS[provider]}`,
      base_url: '{model_url}/v1',
      api_key: '{model_token}',
    };
    const condenser = { kind: 'LLMSummarizingCondenser', llm: { ...llm, usage_id: 'condenser' } };
    return {
      command: ['openhands', 'acp'],
      variables: { OPENHANDS_SUPPRESS_BANNER: '1', LITELLM_LOCAL_MODEL_COST_MAP: 'True' },
      // With ACP, OpenHands ignores its variables for the model.
      files: {
        '.openhands/agent_settings.json': JSON.stringify({
          llm: { ...llm, usage_id: 'agent' },
          condenser,
        }),
      },
    };
  },
};
