import { printOnStdout as print } from '@whoosh/servers/messages';
import { composeAdvice } from '../compose/uses-compose.ts';
import { findHome, findRunningHome, type HomeOptions, isAtWork } from '../home/home.ts';
import { stopRun } from '../run/stop-run.ts';

export async function down(options: HomeOptions): Promise<void> {
  const home = await findRunningHome(options);
  const name = home.isSample ? 'The sample' : 'WHOOSH';
  const ran = await stopRun(home.directory, print);
  print(
    ran
      ? `${name} is stopped. Its data stays in ${home.directory}.`
      : (composeAdvice(home, '`whoosh compose down`') ?? `${name} does not run.`),
  );
  if (!home.isCheckout && (await isAtWork(await findHome({ sample: true }))))
    print('The sample still runs. `whoosh down --sample` stops it.');
}
