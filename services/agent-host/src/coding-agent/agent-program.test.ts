import { execFileSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { noSandbox } from '@whoosh/workspace/isolation';
import { expect, test } from 'vitest';
import { writeAgentPrograms } from './agent-program.ts';

test.each([
  { command: 'pi-acp', args: '--version', env: {}, printed: '' },
  { command: 'pi-acp', args: '--mode rpc', env: {}, printed: 'pi --mode rpc' },
  { command: 'pi-acp', args: '--version', env: { PI_CODING_AGENT: 'true' }, printed: 'pi --version' },
  { command: 'my-script', args: '--version', env: {}, printed: 'pi --version' },
])(
  'below $command with the variables $env, pi $args prints $printed',
  async ({ command, args, env, printed }) => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'whoosh-programs-'));
    const { path } = folder;
    writeFileSync(join(path, 'pi'), '#!/bin/sh\necho pi "$@"\n', { mode: 0o755 });
    const programs = join(path, 'bin');
    await writeAgentPrograms(noSandbox().files, programs, { command: [command], path, toolPath: '' });
    const output = execFileSync(join(programs, 'pi'), args.split(' '), { env, encoding: 'utf8' });
    expect(output.trim()).toBe(printed);
  },
);
