import { shellWord } from '@whoosh/stdx';
import { joinWords } from '../../runners/words.ts';
import { type Collector } from '../collector.ts';
import { prefixAssignments } from '../shell.ts';
import { hookSource } from './hook.ts';
import { readCounts } from './read.ts';

/** The repository's own collector would count a file in any other folder. */
const HOOK = 'node_modules/hook.cjs';

export const node: Collector = {
  name: 'node',
  measures: /\.(?:[cm]?[jt]s|[jt]sx)$/,
  inputs: (tracked) => ({
    checkout: tracked.filter((path) => /(?:^|\/)vite(?:st)?[.-][^/]*[jt]s$/.test(path)),
  }),
  prepare(measurement) {
    const { checkout, folder, sources, line, variables, inputs } = measurement;
    const option = `--require "${folder}/${HOOK}"`;
    const names = [...sources.keys()].map((path) => path.replace(/^.*\//, ''));
    const mayWait = !inputs.checkout.values().some((text) => /globalSetup|viteModuleRunner/.test(text));
    return {
      files: { [HOOK]: hookSource({ checkout, folder, names, option, mayWait }) },
      variables: { NODE_OPTIONS: joinWords(variables['NODE_OPTIONS'], option) },
      line: prefixAssignments(line, 'NODE_OPTIONS', shellWord(`${option} `)),
      read: (data) => readCounts(measurement, data),
    };
  },
};
