import { SCRIPT_FILE } from '../../languages/index.ts';
import { type Runner } from '../runner.ts';
import { readVitest } from './output.ts';
import { preloadVitest } from './preload.ts';

export const vitest: Runner = {
  name: 'vitest',
  command: /vitest/,
  preload: preloadVitest,
  choice: { by: 'name', files: SCRIPT_FILE },
  readers: [readVitest],
  messages: { failedTypeTest: /TypeCheckError/ },
  settings: {
    detection: /\benv(?:\??\.|\[['"])VITEST/,
    // Examples: `vitest.config.ts` and `vitest.workspace.json`.
    files: /^vitest(?:[.-][\w.-]+)?\.(?:config|conf|workspace)\.\w+$/,
    // Example: `vitest.setup.ts`.
    setupFiles: /^vitest[.-]setup\.\w+$/,
  },
};
