import { type Ecosystem } from '../ecosystem.ts';
import { findMakeLinters, MAKE, makeRecogniser } from './recognise.ts';

export const make: Ecosystem = {
  name: 'make',
  recogniser: makeRecogniser,
  programs: [MAKE],
  files: {
    build: ['*.mk', ...['GNUmakefile', 'Makefile', 'makefile'].flatMap((name) => [name, `${name}.*`])],
  },
  commands: { taskRunners: ['make'], findLinters: findMakeLinters },
};
