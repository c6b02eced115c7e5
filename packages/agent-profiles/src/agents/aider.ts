import { RULE_FILES } from '../instruction-files.ts';
import { splitCommand } from '../split-command.ts';
import { type KnownAgent } from './known-agent.ts';

/** What aider chooses by itself. */
const OWN_MODEL = 'gpt-4o';
/** aider calls a second model to summarize a longer history, which no later process reads. */
const HISTORY_TOKENS_MAX = 10_000_000;

export const aider: KnownAgent = {
  protocol: 'command',
  providers: ['openai'],
  install: 'uv tool install --python 3.12 aider-chat',
  lacks: ['web_search', 'mcp_servers'],
  // With --yes-always, aider adds each file that the prompt names, and the prompt names these.
  guides: { files: RULE_FILES.map((name) => [name]), followsImports: true },
  start: ({ model, login }) => ({
    command: [
      ...splitCommand(
        'aider --yes-always --no-auto-commits --no-gitignore --no-check-update --analytics-disable',
      ),
      // With --yes-always, an address in an issue would let aider install a browser and system packages.
      ...splitCommand('--no-detect-urls --disable-playwright --no-show-release-notes'),
      // With --yes-always, aider never runs a command that the model suggests.
      ...splitCommand(`--no-suggest-shell-commands --max-chat-history-tokens ${HISTORY_TOKENS_MAX}`),
      ...splitCommand('--no-show-model-warnings --no-pretty --no-stream --message-file {prompt_file}'),
      // For a model that it does not know, aider takes each code block for a whole file, also the result that WHOOSH asks for.
      ...splitCommand('--edit-format diff'),
      // The file .env of a repository overrides the variables, and this file overrides that one.
      ...(login === 'operator' ? [] : ['--env-file', '{home}/.aider/relay.env']),
      ...(model === null ? [] : ['--model', `openai/${model}`]),
    ],
    variables: {
      OPENAI_API_BASE: '{model_url}/v1',
      OPENAI_API_KEY: '{model_token}',
      // With --yes-always, aider opens the pages that its error messages name.
      BROWSER: 'true',
      LITELLM_LOCAL_MODEL_COST_MAP: 'True',
    },
    files: {
      '.aider/relay.env': [
        'OPENAI_API_BASE={model_url}/v1',
        'OPENAI_BASE_URL={model_url}/v1',
        'OPENAI_API_KEY={model_token}',
        // With a key of another provider, aider would choose a model of that one.
        'ANTHROPIC_API_KEY=',
        'DEEPSEEK_API_KEY=',
        'OPENROUTER_API_KEY=',
        '',
      ].join('\n'),
      // With an entry in this cache, aider uses its bundled list of models and downloads none.
      '.aider/caches/model_prices_and_context_window.json': JSON.stringify({ none: {} }),
    },
  }),
  calls: ({ model }) => ({ api: 'chat', model: model ?? OWN_MODEL }),
};
