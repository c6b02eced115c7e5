import { type Ecosystem } from '../ecosystem.ts';
import { buildFormat } from './build-format.ts';
import { findMakeLinters, MAKE, makeRecogniser } from './recognise.ts';
import { workflow } from './workflow.ts';

export const make: Ecosystem = {
  name: 'make',
  workflow,
  recogniser: makeRecogniser,
  programs: [MAKE],
  onDemand: { specs: ['make'], programs: { make: 'make' } },
  files: { build: buildFormat.names },
  buildFormat,
  commands: { taskRunners: ['make'], findLinters: findMakeLinters },
};
