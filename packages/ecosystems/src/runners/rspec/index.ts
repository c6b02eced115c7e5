import { type Runner } from '../runner.ts';
import { readRspec } from './output.ts';

export const rspec: Runner = {
  name: 'rspec',
  command: /rspec/,
  readers: [readRspec],
  namesOnlyFailures: true,
  messages: { unloadedFile: /error occurred while loading/ },
  settings: { files: /^\.rspec$/ },
};
