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

test('the unit has the toolchains, mirrors and certificates of agents, and outlives a lack of memory', () => {
  const kept = {
    JAVA_HOME: '/jdk',
    npm_config_registry: 'https://npm',
    PIP_CERT: '/ca',
    https_proxy: 'http://a:b@proxy',
  };
  const shell = { ...kept, GOPROXY: 'https://ada:secret@go', LOG_LEVEL: 'debug' };
  const lines = systemdUnit(['whoosh'], '/data', shell).split('\n');
  for (const [name, value] of Object.entries({ ...kept, GOPROXY: 'https://go' }))
    expect(lines).toContain(`Environment="${name}=${value}"`);
  expect(lines).toContain('OOMPolicy=continue');
  expect(shellSettings(shell)).toEqual(['LOG_LEVEL']);
});
