/** `whoosh ps` and `whoosh link`: what runs on this machine, and how to open it. */
import { diskProblem } from '@whoosh/lifecycle';
import { commandLine, printOnStdout as print } from '@whoosh/servers/messages';
import { isRunning, readRunState, runStateFile } from '@whoosh/servers/processes';
import { composeAdvice } from '../compose/uses-compose.ts';
import { findRunningHome, type Home, type HomeOptions, isAtWork } from '../home/home.ts';
import { adminLink, type DevFile, giteaSignIn, readRunningDevFile } from '../run/dev-file.ts';
import { failOnStdout } from '../run/print-error.ts';

type Options = HomeOptions & { readonly json?: boolean };

const probeTimeoutMs = 2_000;

export async function ps(options: Options): Promise<void> {
  const { directory, isCheckout } = await requireRunning(options, '`whoosh compose ps`');
  const [state, file] = [await readRunState(runStateFile(directory)), await readRunningDevFile(directory)];
  const entries = (state?.processes ?? []).flatMap((entry) =>
    (entry.services ?? [entry.name]).map((name) => ({ ...entry, name })),
  );
  const processes = await Promise.all(
    entries.map(async (entry) => {
      const admin = file?.admin[entry.name];
      const verdict = (await isRunning(entry)) ? await probe(admin) : 'gone';
      return { name: entry.name, pid: entry.pid, state: verdict, admin };
    }),
  );
  // A process that crashes again and again is no longer in the state file.
  const gone = Object.keys(file?.pids ?? {}).filter(
    (name) => name !== 'supervisor' && !processes.some((each) => each.name === name),
  );
  const all = [...processes, ...gone.map((name) => ({ name, pid: 0, state: 'gone', admin: undefined }))];
  if (options.json === true) print(JSON.stringify(all, undefined, 2));
  else {
    for (const { name, pid, state: verdict, admin = '' } of all)
      print(`${name.padEnd(14)} ${String(pid || '').padStart(8)}  ${verdict.padEnd(10)} ${admin}`);
    print(file === undefined ? '\nWHOOSH is starting.' : `\n${pageLine(file, isCheckout)}`);
    const signIn = file && giteaSignIn(file);
    if (signIn !== undefined) print(`Gitea ${signIn}`);
  }
  const failing = all.filter((each) => each.state !== 'ready' && each.state !== 'running');
  if (failing.length === 0) return;
  const advice = (await diskProblem([directory])) ?? `See ${commandLine('logs')}.`;
  throw new Error(`Not ready: ${failing.map(({ name }) => name).join(', ')}. ${advice}`);
}

/** Scripts read the link in `make status`. It signs in as an administrator, so `whoosh ps` leaves it out. */
function pageLine(
  { page_url: withSignIn, public_url: publicUrl, gateway }: DevFile,
  isCheckout: boolean,
): string {
  if (isCheckout) return `page ${withSignIn}`;
  return `page ${publicUrl ?? gateway} (\`whoosh link\` prints a link that signs you in)`;
}

export async function link(options: Options): Promise<void> {
  const file = await readRunningDevFile((await requireRunning(options, '`whoosh compose token`')).directory);
  if (file === undefined) throw new Error('WHOOSH is starting. Try again when it is ready.');
  print(options.json === true ? JSON.stringify({ url: adminLink(file) }) : adminLink(file));
}

async function requireRunning(options: HomeOptions, inCompose: string): Promise<Home> {
  const home = await findRunningHome(options);
  if (await isAtWork(home)) return home;
  const problem = new Error(
    composeAdvice(home, inCompose) ?? `WHOOSH does not run. Start it with ${commandLine('up')}.`,
  );
  if (home.isCheckout) failOnStdout(problem);
  throw problem;
}

async function probe(admin: string | undefined): Promise<string> {
  if (admin === undefined) return 'running';
  try {
    const reply = await fetch(`${admin}/ready`, { signal: AbortSignal.timeout(probeTimeoutMs) });
    if (reply.ok) return 'ready';
    const { failing = {} } = (await reply.json()) as { failing?: Record<string, string> };
    return `not ready (${Object.entries(failing)
      .map(([name, why]) => `${name}: ${why}`)
      .join('; ')})`;
  } catch (cause) {
    return `no answer (${cause instanceof Error ? cause.message : String(cause)})`;
  }
}
