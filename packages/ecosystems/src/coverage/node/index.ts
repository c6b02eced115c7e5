import { joinWords } from '../../runners/words.ts';
import { type Collector } from '../collector.ts';
import { prefixAssignments, quote } from '../shell.ts';
import { hookSource } from './hook.ts';
import { readCounts } from './read.ts';

export const node: Collector = {
  name: 'node',
  measures: /\.(?:[cm]?[jt]s|[jt]sx)$/,
  prepare(measurement) {
    const { checkout, folder, sources, line, variables } = measurement;
    const option = `--require "${folder}/hook.cjs"`;
    const names = [...sources.keys()].map((path) => path.replace(/^.*\//, ''));
    return {
      files: { 'hook.cjs': hookSource({ checkout, folder, names, option }) },
      variables: { NODE_OPTIONS: joinWords(variables['NODE_OPTIONS'], option) },
      line: prefixAssignments(line, 'NODE_OPTIONS', quote(`${option} `)),
      read: (data) => readCounts(measurement, data),
    };
  },
};
