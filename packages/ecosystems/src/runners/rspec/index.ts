import { rubyHook } from '../ruby-hook.ts';
import { type Runner } from '../runner.ts';
import { HOOK } from './hook.ts';
import { readRspec } from './output.ts';

export const rspec: Runner = {
  name: 'rspec',
  command: /rspec/,
  ...rubyHook('rspec', HOOK),
  choice: { by: 'name', files: /\.rb$/ },
  readers: [readRspec],
  messages: { unloadedFile: /error occurred while loading/ },
  settings: { files: /^\.rspec$/ },
};
