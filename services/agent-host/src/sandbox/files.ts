/** The files of checkouts and home folders. A sandbox uses them in the place of the host, so no link can lead the host to another file. */
import { once } from 'node:events';
import { deleteFolder } from '@whoosh/lifecycle';
import { FILE_OPERATIONS, type FileOperations } from './inside/file-operations.ts';
import { sandboxOf, startProcess } from './sandboxes.ts';

export { type FileStatus } from './inside/file-operations.ts';

type Operation = (path: string, ...args: unknown[]) => Promise<unknown>;

const operations = Object.fromEntries(
  Object.entries(FILE_OPERATIONS).map(([name, operation]): [string, Operation] => [
    name,
    async (path, ...args) => {
      const sandbox = sandboxOf(path);
      return await (sandbox
        ? sandbox.call(name as 'status', ...([path, ...args] as [string]))
        : (operation as Operation)(path, ...args));
    },
  ]),
) as unknown as FileOperations;

export const files = {
  ...operations,
  async list(folder: string): ReturnType<FileOperations['list']> {
    return (await operations.list(folder)).filter(({ name }) => !name.includes('/') && staysInside(name));
  },
  /** Also removes read-only folders, such as the module cache of Go. */
  async remove(path: string): Promise<void> {
    if (sandboxOf(path) === undefined) return await deleteFolder(path);
    await operations.remove(path).catch(async () => {
      const chmod = { program: 'chmod', args: ['-R', 'u+rwX', path], cwd: '/', env: {}, hasInput: false };
      const child = startProcess(path, chmod);
      for (const output of [child.stdout, child.stderr]) output.resume();
      await once(child, 'close');
      await operations.remove(path);
    });
  },
  exists: async (path: string): Promise<boolean> => (await operations.realPath(path)) !== undefined,
  /** Undefined when it cannot be read. */
  readText: (path: string, bytesMax?: number): Promise<string | undefined> =>
    operations.read(path, bytesMax).then(String, () => undefined),
};

/** For a relative path that a program in a sandbox has printed. */
export function staysInside(path: string): boolean {
  return !path.split('/').includes('..');
}
