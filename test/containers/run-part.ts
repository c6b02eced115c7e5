import { join } from 'node:path';
import { OwnedProcess } from '@whoosh/servers';

/** After a signal, a part removes its containers before it ends. */
const REMOVE_MS_MAX = 180_000;

/** Runs `test/NAME/run.ts`, and returns its exit code. Each line of its output begins with the name, because parts run side by side. */
export async function runPart(
  resources: AsyncDisposableStack,
  name: string,
  env: Readonly<Record<string, string>> = {},
): Promise<number> {
  if (resources.disposed) throw new Error(`The run was stopped before ${name} started.`);
  const print = (line: string) => console.log(`${name} | ${line}`);
  const decoder = new TextDecoder();
  let unfinished = '';
  const part = await OwnedProcess.start({
    file: process.execPath,
    args: [join(import.meta.dirname, '..', name, 'run.ts')],
    env: { ...process.env, ...env },
    onOutput(chunk) {
      const lines = (unfinished + decoder.decode(chunk, { stream: true })).split('\n');
      unfinished = lines.pop() ?? '';
      for (const line of lines) print(line);
    },
  });
  resources.defer(async () => void (await part.stop({ graceMs: REMOVE_MS_MAX })));
  const { code } = await part.exited;
  if (unfinished !== '') print(unfinished);
  return code ?? 1;
}
