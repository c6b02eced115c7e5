/** The process of `whoosh up --detach`. It reports its start to the command, and afterwards only to its log. */
import { once } from 'node:events';
import { join } from 'node:path';
import { useSpelling } from '@whoosh/servers/messages';
import { BoundedLog } from '@whoosh/servers/processes';
import { messageOf } from '../run/print-error.ts';
import { type BackgroundStart, type Report } from './detach.ts';
import { serve, settingsOf } from './serve.ts';

const [{ home, started }] = (await once(process, 'message')) as [BackgroundStart];
useSpelling(home.isSample ? 'sample' : 'whoosh');
const log = new BoundedLog(join(home.directory, 'logs', 'whoosh.log'));
// The command can end at any time, and then nobody receives a report.
const report = (message: Report) => new Promise<void>((sent) => process.send?.(message, () => sent()));
const print = (line: string): void => {
  log.write(Buffer.from(`${line}\n`));
  void report({ line });
};
// Downloads of servers report their progress there, and this process has no standard error.
process.stderr.write = (text: string | Uint8Array): boolean => {
  print(Buffer.from(text).toString().trimEnd());
  return true;
};
process.on('uncaughtExceptionMonitor', (cause) => print(cause.stack ?? messageOf(cause)));

try {
  const onReady = () => report({ isReady: true });
  await serve({ settings: settingsOf(home), started, print, onReady, lastLine: 'Running.' });
  process.exit(0);
} catch (cause) {
  log.write(Buffer.from(`${messageOf(cause)}\n`));
  await report({ error: messageOf(cause) });
  process.exit(1);
}
