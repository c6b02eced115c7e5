/** A NATS server stops storing for good when its disk is full. So it is restarted when there is room again. */
import { diskProblem } from '@whoosh/lifecycle';
import { type PrintLine } from '@whoosh/servers/messages';
import { type Supervisor } from '@whoosh/servers/processes';

const INTERVAL_MS = 5_000;

export function watchDisk(supervisor: Supervisor, folders: readonly string[], print: PrintLine): Disposable {
  let isShort = false;
  const look = async (): Promise<void> => {
    const problem = await diskProblem(folders);
    if (isShort !== (problem !== undefined)) print(problem ? `  ! ${problem}` : 'The disk has room again.');
    isShort = problem !== undefined;
    for (const each of supervisor.processes)
      if (!isShort && each.spec.name.startsWith('nats') && each.hasSeenFullDisk) each.restart();
  };
  const timer = setInterval(() => void look(), INTERVAL_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
