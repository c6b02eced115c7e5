import { expect, test } from 'vitest';
import { installInput } from './install-input.ts';

test.each([
  ['npm ci', {}, true],
  ['{ failed=0; npm ci || failed=1; (cd web && yarn) || failed=1; test $failed = 0; }', {}, true],
  ['yarn --frozen-lockfile', { prepare: 'husky' }, true],
  ['npm install --global pnpm@9 && (cd web && pnpm install --ignore-scripts)', { postinstall: 'make' }, true],
  ['npm ci', { postinstall: 'make' }, false],
  ['npm ci --ignore-scripts=false', { postinstall: 'make' }, false],
  ['npm ci --ignore-scripts', { prepare: 'npm run build' }, false],
  ['npm ci && npm run build', {}, false],
  ['yarn --silent build', {}, false],
  ['npm ci | sh install.sh', {}, false],
])('`%s` with the scripts %j ignores a further script: %s', (command, scripts, isIgnored) => {
  const [before, after] = [scripts, { ...scripts, build: 'tsc' }].map((each) =>
    installInput.usedPart(JSON.stringify({ scripts: each }), command),
  );
  expect(before !== undefined && before === after).toBe(isIgnored);
});

test('a new dependency counts', () => {
  expect(installInput.usedPart('{"dependencies": {"a": "1"}}', 'npm ci')).not.toBe(
    installInput.usedPart('{}', 'npm ci'),
  );
});
