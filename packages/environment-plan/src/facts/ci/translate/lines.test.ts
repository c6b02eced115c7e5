import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { job, translate, workflow } from '../../../testing/translate.ts';

/** Runs the setup and the check in a real shell. The tests print the variable `A` and the file `out`. */
function printed(steps: readonly (string | object)[]) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-lines-'));
  writeFileSync(join(folder.path, 'test.sh'), 'echo "$A"; cat out 2>/dev/null; true');
  const { plan } = translate(workflow({ test: job([...steps, 'sh test.sh']) }));
  const env = {
    HOME: folder.path,
    PATH: `${folder.path}/.local/bin:${process.env['PATH']}`,
    ...plan?.env,
    GITHUB_WORKSPACE: folder.path,
  };
  const results = [plan?.setup?.run ?? '', plan?.checks[0]?.run ?? 'false'].map((line) =>
    spawnSync('sh', ['-c', line], { cwd: folder.path, env, encoding: 'utf8' }),
  );
  return results.map(({ status, stdout }) => (status === 0 ? stdout.trim() : 'failed')).join('');
}

test.each([
  ['a folder ends with its step', ['mkdir a && cd a\necho 1 > ../out', 'echo 2 >> out'], '1\n2'],
  ['a variable ends with its step', ['export A=1\nB=$((A + 1))\necho $B > out'], '2'],
  ['a value stays text', [{ run: 'echo "$B" > out', env: { B: `it's $(false) "x"` } }], `it's $(false) "x"`],
  [
    'a value can name the checkout',
    [{ run: 'echo 1 > "$B"', env: { B: '${{ github.workspace }}/out' } }],
    '1',
  ],
  ['a plain variable is handed on', ['echo "A=x y" >> $GITHUB_ENV'], 'x y'],
  ['a computed variable is handed on', ['B=2\necho "A=$(echo 1) $B" >> "$GITHUB_ENV"'], '1 2'],
  [
    'a file of variables is handed on',
    ['printf "# note\\nA=x y\\n" > vars', 'cat vars >> $GITHUB_ENV'],
    'x y',
  ],
  [
    'a folder for PATH is handed on',
    ['mkdir b\nln -s /bin/sh b/own\necho "$PWD/b" >> $GITHUB_PATH', 'own -c "echo 1" > out'],
    '1',
  ],
  ['a here-document keeps its lines', ['cat > out <<EOF\n1\n2\nEOF\necho 3 >> out # note'], '1\n2\n3'],
  ['the syntax of bash works', ['if [[ -f test.sh ]]; then\n  echo {1,2} > out\nfi'], '1 2'],
  ['an alternative does not hide an earlier failure', ['false', 'rm none || touch other'], 'failed'],
  ['a step may fail where CI allows it', [{ run: 'false', 'continue-on-error': true }, 'echo 1 > out'], '1'],
  ['a guard that does not hold fails nothing', ['[ -f none ] && cp none out\necho 1 >> out'], '1'],
  ['a guarded command can fail', ['[ -f test.sh ] && cp none out\necho 1 >> out'], 'failed'],
  ['a loop stops at a failure', ['for a in false true; do $a; done', 'cd .\ntouch out'], 'failed'],
  ['a setup goes on after `set +e`', ['set +e\nrm none\necho 1 > out'], '1'],
  ['an early exit ends only its step', ['[ -f none ] || exit 0\necho 1 > out', 'echo 2 >> out'], '2'],
  ['an unset variable fails after `set -u`', ['set -eu\necho $NONE > out'], 'failed'],
  ['an endless pipe passes', ['yes | head -n 1 > out'], 'y'],
  [
    'an expression reads a written variable',
    ['echo B=1 >> $GITHUB_ENV', { if: 'env.B == 1', run: 'echo $C > out', env: { C: '${{ env.B }}/2' } }],
    '1/2',
  ],
  [
    'an expression reads a computed variable',
    ['echo B=$((1 + 1)) >> $GITHUB_ENV', `echo \${{ env.B }} '\${{ env.B }}' "'\${{ env.B }}'" > out`],
    "2 2 '2'",
  ],
  [
    'an expression reads a file of variables',
    ['echo B=1 > vars\ncat vars >> $GITHUB_ENV', 'echo ${{ env.B }} > out'],
    '1',
  ],
  [
    'a variable is handed on under a condition',
    [
      {
        run: 'if [ "$B" ]; then\n echo A=1 >> $GITHUB_ENV\n echo A=3\nelse echo A=2 >> $GITHUB_ENV; fi',
        env: { B: 'x' },
      },
    ],
    '1',
  ],
  [
    'a here-document is handed on',
    ['cat >> "$GITHUB_ENV" <<EOF\nB=1\nA=x y\nEOF', 'echo ${{ env.B }} > out'],
    'x y\n1',
  ],
  ['a pipe fails as in CI', [{ run: 'false | sort', shell: 'bash' }], 'failed'],
])('%s', (_, steps, expected) => {
  expect(printed(steps)).toBe(expected);
});

test.each([
  'sh test.sh | tee log',
  'set +o pipefail\nsh test.sh | tee log',
  'set +o pipefail\nsh test.sh | tee log\nexit ${PIPESTATUS[0]}',
  'set +e\nsh test.sh | tee log\nrc=$?\nrm log\nexit $rc',
  'set +e\nsh test.sh\nrc=$?\necho done\nexit $rc',
  'if [ -d . ]; then\n  sh test.sh\n  echo done\nfi',
  'for a in $CODE 0; do CODE=$a sh test.sh; done',
  '(sh test.sh; echo done)',
  'rc=0\nsh test.sh || rc=$?\necho done\nexit $rc',
  'if ! sh test.sh; then bad=1; fi\n[ -z "$bad" ]',
  'sh test.sh || bad=1\n[ -n "$bad" ] && exit 1\necho done',
  'sh test.sh || bad=1\nif [ "$bad" ]; then echo red >> $GITHUB_STEP_SUMMARY; exit 1; fi',
  'sh test.sh &\npid=$!\nwait $pid',
  '[ -d . ] && export CODE=0\nsh test.sh',
  'sh test.sh || true',
  'run() {\n sh test.sh | tee log\n echo done\n}\nrun',
  'retry() { "$@" || "$@"; }\nretry sh test.sh',
  'log=$(sh test.sh) || rc=$?\necho "$log"\nexit ${rc:-0}',
  'sh test.sh | head -n 5',
  '[ -f none ] || exit 0\nsh test.sh',
  'set -u\nsh test.sh ${NONE:-}',
])("the check for %j ends as in the runner's shell", (script) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-lines-'));
  writeFileSync(join(folder.path, 'test.sh'), 'exit $CODE');
  const { plan } = translate(workflow({ test: job([script]) }));
  const codes = (shell: string, ...options: string[]) =>
    ['0', '3'].map(
      (CODE) =>
        spawnSync(shell, options, {
          cwd: folder.path,
          env: { PATH: process.env['PATH'], ...plan?.env, CODE },
        }).status,
    );
  expect(codes('sh', '-c', plan?.checks[0]?.run ?? 'false')).toEqual(
    codes('bash', '--norc', '-eo', 'pipefail', '-c', script),
  );
});

test('a container has no pipefail, and an upload before the exit stays out', () => {
  const steps = ['pytest a | tee log', 'pytest b || rc=$?\ncodecov\nexit $rc'];
  const { plan } = translate(workflow({ test: job(steps, { container: 'python:3.13' }) }));
  expect(plan?.checks.map(({ run }) => run)).toEqual([
    'pytest a | tee log',
    "sh -ec '{ { pytest b || rc=$?; }; exit $rc; }'",
  ]);
});

test('a script can probe a port, also on a machine without netcat', async () => {
  await using server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const steps = [
    `nc -z -w 1 127.0.0.1 ${port}`,
    `nc -vz 127.0.0.1 ${port}`,
    'nc -z 127.0.0.1 1 || echo closed > out',
  ];
  expect(printed(steps)).toBe('closed');
});

test('a recipe gets the usual programs of CI, also after an empty line', () => {
  const Makefile = 'ci:\n\tjq . a.json\n\n\tsqlite3 a.db < a.sql\n  \n\tgo test ./...\n\nother:\n\tzip a\n';
  const { plan } = translate({ Makefile, ...workflow({ test: job(['make ci']) }) });
  expect(plan?.tools.map(({ spec }) => spec).toSorted()).toEqual(['go', 'jq', 'make', 'sqlite']);
});

test('an install neither fetches a desktop program nor asks for the folder of a cache', () => {
  const { plan } = translate({
    'package.json': { workspaces: ['apps/*'] },
    'apps/desktop/package.json': { devDependencies: { electron: '38' } },
    ...workflow({
      test: job(['echo "DIR=$(npm config get cache)" >> $GITHUB_ENV', 'npm install', 'npx jest']),
    }),
  });
  expect([plan?.env, plan?.checks[0]?.run]).toEqual([{ ELECTRON_SKIP_BINARY_DOWNLOAD: '1' }, 'npx jest']);
});
