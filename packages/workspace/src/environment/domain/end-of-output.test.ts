import { expect, test } from 'vitest';
import { endOfOutput, outputWithCause } from './end-of-output.ts';

test('the reason survives a long stack trace', () => {
  const frames = Array.from({ length: 40 }, (_, line) => `npm error     at run (/a/index.js:${line}:11)`);
  const output = [
    'x'.repeat(600),
    'npm error getaddrinfo ENOTFOUND example.com',
    ...frames,
    'npm error',
    'npm error A complete log of this run can be found in: /a',
  ];
  expect(endOfOutput(output.join('\n'))).toBe('npm error getaddrinfo ENOTFOUND example.com');
});

const repeat = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => line(index));

test.each([
  {
    name: 'npm, before its usage text',
    cause: 'Missing: ms@2.1.3 from lock file',
    lines: [
      'code EUSAGE',
      'Missing: ms@2.1.3 from lock file',
      'Usage:',
      'npm ci',
      '',
      'Options:',
      '[--install-strategy <hoisted|nested|shallow|linked>] [--legacy-bundling]',
      ...repeat(200, (index) => `  --option-${index}  Sets an option.`),
      'aliases: clean-install, ic',
      'Run "npm help ci" for more info',
    ].map((line) => `npm error ${line}`),
  },
  {
    name: 'a script, after its usage text',
    cause: 'setup.py: error: no such option',
    lines: ['usage: setup.py [--option-1]', '   [--option-2]', 'setup.py: error: no such option'],
  },
  {
    name: 'pip, before a long advice',
    cause: 'Error: pg_config executable not found.',
    lines: [
      ...repeat(50, (index) => `WARNING: error ${index} is ignored`),
      '    Error: pg_config executable not found.',
      ...repeat(200, (index) => `    Advice ${index} about the build of this package.`),
      'note: This error originates from a subprocess, and is likely not a problem with pip.',
    ],
  },
  {
    name: 'pip, with long lists of versions',
    cause: 'Requires-Python >=3.12',
    lines: [
      `ERROR: Ignored the following versions that require a different python version: ${repeat(40, (at) => `6.${at} Requires-Python >=3.12`).join('; ')}`,
      `ERROR: Could not find a version that satisfies the requirement Django==6.0 (from versions: ${repeat(900, (at) => `5.${at}`).join(', ')})`,
      'ERROR: No matching distribution found for Django==6.0',
    ],
  },
  {
    name: 'Go, without a word for an error',
    cause: 'requires go >= 1.99',
    lines: ['go: go.mod requires go >= 1.99 (running go 1.22.2; GOTOOLCHAIN=local)', 'x'.repeat(600)],
  },
  {
    name: 'Maven, in one long line',
    cause: 'Could not find artifact a:b:jar:1',
    lines: [
      `[ERROR] Failed to execute goal ${'x'.repeat(250)}: Could not find artifact a:b:jar:1 -> [Help 1]`,
      '[ERROR] To see the full stack trace of the errors, re-run Maven with the -e switch.',
      '[ERROR] Re-run Maven using the -X switch to enable full debug logging.',
      '[ERROR] For more information about the errors and possible solutions, please read the following articles:',
      '[ERROR] [Help 1] http://cwiki.apache.org/confluence/display/MAVEN/MojoExecutionException',
    ],
  },
])('the output of the step and its notice have the cause: $name', ({ cause, lines }) => {
  const output = outputWithCause(lines.join('\n'));
  expect(output).toContain(cause);
  expect(output).not.toContain('--option');
  expect(output.length).toBeLessThanOrEqual(4_000);
  expect(endOfOutput(output)).toContain(cause);
  expect(endOfOutput(output).length).toBeLessThanOrEqual(500);
});

test('a usage text stays when it is the whole output', () => {
  expect(endOfOutput('usage: generate FILE\n')).toBe('usage: generate FILE');
});
