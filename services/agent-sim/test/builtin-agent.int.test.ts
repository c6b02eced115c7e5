import { spawn } from 'node:child_process';
import { mkdir, mkdtempDisposable, readdir, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable, Writable } from 'node:stream';
import { client, methods, ndJsonStream, PROTOCOL_VERSION } from '@agentclientprotocol/sdk';
import { compiledProgram } from '@whoosh/testkit';
import { expect, onTestFinished, test } from 'vitest';

test('a link in the repository does not lead a file out of it, also when the host allows every tool', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'whoosh-builtin-'));
  const [checkout, outside] = [join(folder.path, 'checkout'), join(folder.path, 'outside')];
  await Promise.all([mkdir(checkout), mkdir(outside)]);
  await symlink(outside, join(checkout, 'docs'));
  const program = compiledProgram(join(import.meta.dirname, '../src/builtin-agent.ts'));
  const child = spawn(process.execPath, [program], { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const { agent } = client({ name: 'test' })
    .onRequest(methods.client.session.requestPermission, ({ params: { options } }) => ({
      outcome: { outcome: 'selected', optionId: options.find(({ kind }) => kind === 'allow_once')!.optionId },
    }))
    .onNotification(methods.client.session.update, () => undefined)
    .connect(
      ndJsonStream(Writable.toWeb(child.stdin), Readable.toWeb(child.stdout) as ReadableStream<Uint8Array>),
    );
  await agent.request(methods.agent.initialize, { protocolVersion: PROTOCOL_VERSION });
  const write = async (path: string) => {
    const { sessionId } = await agent.request(methods.agent.session.new, { cwd: checkout, mcpServers: [] });
    return agent.request(methods.agent.session.prompt, {
      sessionId,
      prompt: [{ type: 'text', text: `Write \`${path}\`:\n\n\`\`\`md\n# Hello\n\`\`\`\n` }],
    });
  };

  await write('hello.md');
  await expect(write('docs/hello.md')).rejects.toThrow('Invalid params');
  expect([await readdir(checkout), await readdir(outside)]).toEqual([['docs', 'hello.md'], []]);
});
