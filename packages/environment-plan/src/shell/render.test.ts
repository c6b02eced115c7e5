import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { job, translate, workflow } from '../testing/translate.ts';
import { failedLine, tracedRun } from './render.ts';

test.each([
  [['expr 1', 'expr 2'], 0, undefined],
  [['expr 1', 'cd /\nexpr 0', 'expr 3'], 1, 1],
  [['for n in 0 1; do expr $n; done', 'expr 2'], 1, 0],
])(
  'the setup %j ends with %i and names the line %s, while that of another job goes on',
  (steps, status, line) => {
    const { plan } = translate(workflow({ a: job([...steps, 'pytest a']), b: job(['expr 77', 'pytest b']) }));
    const result = spawnSync('sh', ['-c', tracedRun(plan?.setup ?? { run: '' })], { encoding: 'utf8' });
    expect([result.status, failedLine(result.stderr), result.stdout]).toEqual([
      status,
      line,
      expect.stringContaining('77'),
    ]);
  },
);

test.each([
  ['expr "$HOME" >/dev/null; echo -e "a\\tb" | tee', 'a\tb\n'],
  ['cd "$PWD"\nsource /dev/null && expr "done"', 'done\n'],
])('%j runs in bash, also after a quoted variable', (step, printed) => {
  const { plan } = translate(workflow({ a: job([step, 'pytest']) }));
  expect(spawnSync('sh', ['-c', plan?.setup?.run ?? ''], { encoding: 'utf8' }).stdout).toBe(printed);
});
