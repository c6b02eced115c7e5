import { FILE_OPERATIONS, type FileOperations } from './inside/file-operations.ts';
import { type Sandbox } from './sandbox.ts';

export { type FileStatus } from './inside/file-operations.ts';

/** The files of checkouts and home folders. The sandbox of a path opens it, so no link can lead this process to another file. */
export interface Files extends FileOperations {
  exists(path: string): Promise<boolean>;
  /** Returns undefined when the file cannot be read. */
  readText(path: string, bytesMax?: number): Promise<string | undefined>;
}

export function createFiles(sandboxOf: (path: string) => Sandbox): Files {
  const operations = delegateOperations(
    async (name, ...args) => await sandboxOf(args[0]).files[name](...args),
  );
  return {
    ...operations,
    list: async (folder) =>
      (await operations.list(folder)).filter(({ name }) => !name.includes('/') && staysInside(name)),
    exists: async (path) => (await operations.realPath(path)) !== undefined,
    readText: (path, bytesMax) => operations.read(path, bytesMax).then(String, () => undefined),
  };
}

/** Passes each file operation with all its arguments to one function. In the types, `status` stands for all operations. */
export function delegateOperations(
  call: (name: 'status', ...args: [path: string]) => Promise<unknown>,
): FileOperations {
  const names = Object.keys(FILE_OPERATIONS) as 'status'[];
  return Object.fromEntries(
    names.map((name) => [name, call.bind(undefined, name)]),
  ) as unknown as FileOperations;
}

/** Checks a relative path that a program in a sandbox has printed. */
export function staysInside(path: string): boolean {
  return !path.split('/').includes('..');
}
