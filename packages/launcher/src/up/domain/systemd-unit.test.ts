import { expect, test } from 'vitest';
import { shellSettings, systemdUnit } from './systemd-unit.ts';

test('paths stay text in the unit, and no key gets into it', () => {
  const shell = { PATH: '/a b/100%:/bin', WHOOSH_OPENAI_API_KEY: 'secret', WHOOSH_HOME: '/x', EDITOR: 'vi' };
  const unit = systemdUnit(['/my "node"', '/$HOME/main.js', 'up'], '/data\\1', shell);
  expect(unit.split('\n').filter((line) => line.startsWith('E'))).toEqual([
    String.raw`ExecStart="/my \"node\"" "/$$HOME/main.js" "up"`,
    'Environment="PATH=/a b/100%%:/bin"',
    String.raw`Environment="WHOOSH_HOME=/data\\1"`,
  ]);
  expect(shellSettings(shell)).toEqual(['WHOOSH_OPENAI_API_KEY']);
});
