import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { PRELOAD_FILE } from './preload.ts';
import { runnerFiles, runnerRequest, runnerVariables } from './request.ts';

const SOURCE = runnerFiles()[PRELOAD_FILE] ?? '';
const VITEST = '--testNamePattern=a\\+b --reporter=json --outputFile.json=/reports/7.json';

test.each([
  ['jest/bin/jest.js', '--testNamePattern=a\\+b --json --outputFile=/reports/7.json'],
  ['jest-cli/bin/jest.js --json -t own', '--json -t own'],
  ['vitest/vitest.mjs run', `${VITEST} --reporter=default run`],
  ['vitest/vitest.mjs --reporter=verbose', `${VITEST} --reporter=verbose`],
  ['mocha/bin/_mocha', '--grep=a\\+b'],
  ['mocha/lib/cli/cli.js', '--grep=a\\+b'],
  ['ava/entrypoints/cli.mjs', '--match=a+b'],
  ['eslint/bin/eslint.js .', '.'],
])('the file, without any module of WHOOSH, gives %s the options %s', (command, options) => {
  const argv = `node /node_modules/${command}`.split(' ');
  const env = runnerVariables({}, runnerRequest('/reports', { only: ['math › a+b'] }));
  const modules: Record<string, unknown> = {
    fs: { existsSync: () => true, realpathSync: String },
    events: { prototype: {} },
  };
  runInNewContext(SOURCE, {
    process: { argv, env, execArgv: [], pid: 7 },
    require: (name: string) => modules[name],
    __dirname: '/reports',
  });
  expect(argv.slice(2).join(' ')).toBe(options);
});

test('the file avoids the usual syntax and methods that an old Node lacks', () => {
  expect(SOURCE).not.toMatch(/\?\.|\?\?|(?:\|\||&&)=|catch \{|\.(?:at|replaceAll|flatMap)\(|'node:/);
});
