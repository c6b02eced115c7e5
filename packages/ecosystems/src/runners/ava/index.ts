import { SCRIPT_FILE } from '../../languages/index.ts';
import { type Runner } from '../runner.ts';
import { readAva } from './output.ts';
import { preloadAva } from './preload.ts';

export const ava: Runner = {
  name: 'ava',
  command: /ava/,
  preload: preloadAva,
  choice: { by: 'name', files: SCRIPT_FILE },
  readers: [readAva],
  // Example: `ava.config.mjs`.
  settings: { files: /^ava(?:[.-][\w.-]+)?\.(?:config|conf|workspace)\.\w+$/, manifestKey: 'ava' },
};
