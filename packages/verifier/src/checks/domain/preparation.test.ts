import { type Check } from '@whoosh/environment-plan';
import { type Step } from '@whoosh/workspace/domain';
import { expect, test } from 'vitest';
import { judgeRuns } from './judge-runs.ts';

const CHECK: Check = { name: 'tests', run: 'npm test', isGuessed: false, reports: [] };
const INSTALL: Step = {
  name: 'install',
  run: 'npm ci',
  isGuessed: false,
  status: 'failed',
  exitCode: 1,
  output: 'npm error gyp ERR! stack Error: Could not find any Python installation to use',
};

const side = (...steps: Step[]) => ({ outcomes: new Map(), missing: [], steps });
const judge = (head: Step, base: Step) => judgeRuns([CHECK], side(head), side(base)).results.at(-1);

test('a step that lacks a program on both sides names it', () => {
  expect(judge(INSTALL, INSTALL)).toMatchObject({
    cause: 'program',
    note: expect.stringMatching(/^The step `install` needs `Python`, which is not installed\./) as string,
  });
});

test('another failure needs a repair, and a step that passes on the base is broken by the change', () => {
  const other = { ...INSTALL, output: 'npm error code EJSONPARSE' };
  expect(judge(other, other)?.cause).toBe('preparation');
  expect(judge(INSTALL, { ...INSTALL, status: 'passed' })?.cause).toBe('broken_step');
});
