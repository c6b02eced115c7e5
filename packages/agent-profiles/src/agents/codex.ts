import { type KnownAgent, npm } from './known-agent.ts';

/** What Codex chooses by itself. */
const OWN_MODEL = 'gpt-6.2-sol';

const SETTINGS = `model_provider = "whoosh"
check_for_update_on_startup = false
analytics.enabled = false
feedback.enabled = false

[features]
# These download catalogues from OpenAI at each start.
apps = false
plugins = false
# With some models, Codex would order priority processing at a higher price.
fast_mode = false

[model_providers.whoosh]
name = "whoosh"
base_url = "{model_url}/v1"
env_key = "WHOOSH_MODEL_TOKEN"
wire_api = "responses"
`;

export const codex: KnownAgent = {
  protocol: 'acp',
  providers: ['openai'],
  install: npm('@agentclientprotocol/codex-acp'),
  start: ({ model }) => ({
    command: ['codex-acp'],
    variables: {
      WHOOSH_MODEL_TOKEN: '{model_token}',
      // The variable also applies with the operator's login, which has its own file.
      ...(model !== null && { CODEX_CONFIG: JSON.stringify({ model }) }),
    },
    files: { '.codex/config.toml': SETTINGS },
  }),
  calls: ({ model }) => ({ api: 'responses', model: model ?? OWN_MODEL }),
};
