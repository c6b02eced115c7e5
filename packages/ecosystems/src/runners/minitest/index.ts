import { rubyHook } from '../ruby-hook.ts';
import { type Runner } from '../runner.ts';
import { HOOK } from './hook.ts';
import { readMinitest } from './output.ts';

export const minitest: Runner = {
  name: 'minitest',
  command: /rails test|minitest/,
  ...rubyHook('minitest', HOOK),
  choice: { by: 'name', files: /\.rb$/ },
  readers: [readMinitest],
  names: {
    // The title "adds two" becomes `MathTest#test_adds_two` in Rails.
    isMadeOf: (reported, title) =>
      reported.replace(' › ', '#').endsWith(`#test_${title.replaceAll(/\s+/g, '_')}`),
  },
};
