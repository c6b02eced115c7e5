import { type PreloadContext } from '../preload.ts';

/** A test file prints this and its path when it ends its own process. */
export const EARLY_EXIT_MARK = '[process.exit has ended]';

/** The first process passes the choice on to one process per file. Each of these tells when it exits before its event loop is empty. */
export function preloadNodeTest({ process: own, fs, script, titles, parts, anyOf }: PreloadContext): void {
  const { env, execArgv } = own;
  if (titles.length > 0 && execArgv.includes('--test') && parseFloat(own.versions.node) >= 20) {
    const option = `--test-name-pattern=^(${anyOf(parts)})$`;
    if (own.allowedNodeEnvironmentFlags.has('--test-name-pattern'))
      env['NODE_OPTIONS'] += ` ${JSON.stringify(option)}`;
    else execArgv.push(option);
    if (parseFloat(own.versions.node) >= 22) env['WHOOSH_TEST_PARENT'] = String(own.pid);
  } else if (env['WHOOSH_TEST_PARENT'] === String(own.ppid) && env['NODE_TEST_CONTEXT'] && script) {
    delete env['WHOOSH_TEST_PARENT'];
    // Since Node 22, a suite without a chosen test can start a server, and the hook that stops it never runs. So such a file is not loaded.
    const text = fs.readFileSync(script, 'utf8');
    const isWritten = (part: string) => part.split(/[^A-Za-z]+/).every((word) => text.includes(word));
    if (!parts.some(isWritten)) own.exit(0);
  }
  if (!env['NODE_TEST_CONTEXT'] || titles.length > 0 || execArgv.includes('--test-force-exit')) return;
  const mark: typeof EARLY_EXIT_MARK = '[process.exit has ended]';
  let hasEnded = false;
  own.once('beforeExit', () => (hasEnded = true));
  own.once('exit', (code) => {
    if (!code && !hasEnded && own.moduleLoadList.includes('NativeModule test'))
      fs.writeSync(2, `${mark} ${script}\n`);
  });
}
