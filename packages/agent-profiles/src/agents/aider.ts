import { splitCommand } from '../split-command.ts';
import { DEFAULT_MODELS, type KnownAgent } from './known-agent.ts';

export const aider: KnownAgent = {
  protocol: 'command',
  providers: ['openai'],
  install: 'uv tool install --python 3.12 aider-chat',
  start: ({ provider, model }) => ({
    command: [
      ...splitCommand(
        'aider --yes-always --no-auto-commits --no-gitignore --no-check-update --analytics-disable',
      ),
      // With --yes-always, an address in an issue would let aider install a browser and system packages.
      ...splitCommand('--no-detect-urls --disable-playwright --no-show-release-notes'),
      ...splitCommand('--no-show-model-warnings --no-pretty --no-stream --message-file {prompt_file}'),
      '--model',
      `openai/${model ?? DEFAULT_MODELS[provider]}`,
    ],
    variables: {
      OPENAI_API_BASE: '{model_url}/v1',
      OPENAI_API_KEY: '{model_token}',
      // With --yes-always, aider opens the pages that its error messages name.
      BROWSER: 'true',
    },
    files: {},
  }),
};
