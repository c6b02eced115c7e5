import { type KnownAgent, type OpenAiApi } from './known-agent.ts';

/** Goose does not start without the name of a model. */
const DEFAULT_MODEL = 'gpt-5.5';
/** The rule of Goose for the Responses API. */
const RESPONSES_MODEL = /(?:^|[-/])(?:o\d+(?:$|-)|gpt-[56](?:$|[-.]))/i;

/** Goose chooses the API by the model only with its default path. */
const OWN_CHOICE = { OPENAI_HOST: '{model_url}', OPENAI_BASE_PATH: 'v1/chat/completions' };
const ADDRESSES: Readonly<Record<OpenAiApi, typeof OWN_CHOICE>> = {
  chat: { OPENAI_HOST: '{model_url}/v1', OPENAI_BASE_PATH: 'chat/completions' },
  responses: { OPENAI_HOST: '{model_url}', OPENAI_BASE_PATH: 'v1/responses' },
};

export const goose: KnownAgent = {
  protocol: 'acp',
  providers: ['openai'],
  install: 'see the installation page of Goose',
  lacks: ['web_search'],
  start: ({ model, api, login }) => ({
    command: ['goose', 'acp'],
    variables: {
      ...((login !== 'operator' || model !== null) && {
        GOOSE_PROVIDER: 'openai',
        GOOSE_MODEL: model ?? DEFAULT_MODEL,
      }),
      ...(login !== 'operator' && (api === undefined ? OWN_CHOICE : ADDRESSES[api])),
      OPENAI_API_KEY: '{model_token}',
      GOOSE_MODE: 'approve',
      GOOSE_DISABLE_SESSION_NAMING: 'true',
    },
    files: {},
  }),
  calls: ({ model, api }) => {
    const name = model ?? DEFAULT_MODEL;
    return { api: api ?? (RESPONSES_MODEL.test(name) ? 'responses' : 'chat'), model: name };
  },
};
