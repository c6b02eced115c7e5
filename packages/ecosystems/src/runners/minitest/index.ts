import { type Runner } from '../runner.ts';
import { readMinitest } from './output.ts';

export const minitest: Runner = {
  name: 'minitest',
  readers: [readMinitest],
  namesOnlyFailures: true,
  names: {
    // The title "adds two" becomes `MathTest#test_adds_two`, or in a spec `math#test_0001_adds two`.
    isMadeOf: (reported, title) =>
      reported.endsWith(`#test_${title.replaceAll(/\s+/g, '_')}`) ||
      reported.replace(/#test_\d{4}_/, ' ').endsWith(` ${title}`),
  },
};
