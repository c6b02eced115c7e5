import { EventEmitter } from 'node:events';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { PRELOAD_FILE } from './preload.ts';
import { runnerFiles, runnerRequest, runnerVariables } from './request.ts';

const SOURCE = runnerFiles(runnerRequest('/reports', {}))[PRELOAD_FILE] ?? '';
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
  expect(optionsOf(command, [])).toBe(options);
});

test.each([
  ['jest/bin/jest.js --config own.js', /^a\\\.test\\\.\|b\\\. --passWithNoTests --testNamePattern.* own.js$/],
  ['vitest/vitest.mjs run --coverage', / run a\.test\. b\. --passWithNoTests --coverage$/],
  ['vitest/vitest.mjs --passWithNoTests', /^a\.test\. b\. --testNamePattern\S+ --reporter/],
])('%s loads only the files of the chosen tests', (command, options) => {
  expect(optionsOf(command, ['web/a.test.ts', 'test/b.js'])).toMatch(options);
});

test.each(['jest/bin/jest.js unit', 'jest/bin/jest.js --testPathPattern=unit', 'vitest/vitest.mjs run unit'])(
  '%s keeps its own choice of files',
  (command) => {
    expect(optionsOf(command, ['a.test.ts'])).toBe(optionsOf(command, []));
  },
);

test('Node 22 keeps all warnings but the one about the proxy, also in a process that a test starts', () => {
  const process = Object.assign(new EventEmitter(), {
    version: 'v22.22.3',
    env: { NODE_USE_ENV_PROXY: '1' },
  });
  const seen: string[] = [];
  process.on('warning', ({ code }: { code: string }) => seen.push(code));
  runInNewContext(SOURCE, { process, require: () => EventEmitter, __dirname: '/reports' });
  for (const code of ['UNDICI-EHPA', 'DEP0040']) process.emit('warning', { code });
  expect(seen).toEqual(['DEP0040']);
});

function optionsOf(command: string, files: string[]): string {
  const argv = `node /node_modules/${command}`.split(' ');
  const env = runnerVariables({}, runnerRequest('/reports', { only: ['math › a+b'], files }));
  const modules: Record<string, unknown> = {
    fs: { existsSync: () => true, realpathSync: String },
    events: { prototype: {} },
  };
  runInNewContext(SOURCE, {
    process: { argv, env, execArgv: [], pid: 7 },
    require: (name: string) => modules[name],
    __dirname: '/reports',
  });
  return argv.slice(2).join(' ');
}

test('the file avoids the usual syntax and methods that an old Node lacks', () => {
  expect(SOURCE).not.toMatch(/\?\.|\?\?|(?:\|\||&&)=|catch \{|\.(?:at|replaceAll|flatMap)\(|'node:/);
});
