import { workingBubblewrap } from '@whoosh/servers';

/** Returns undefined on a machine without user namespaces, which skips the tests of the sandbox. In CI, that is an error. */
export function findTestBubblewrap(): Promise<string | undefined> {
  return workingBubblewrap({ env: process.env, print: () => undefined }).catch((cause: Error) => {
    if (process.env['CI'] === 'true') throw cause;
    process.stderr.write(`The sandbox is not tested. ${cause.message}\n`);
    return undefined;
  });
}
