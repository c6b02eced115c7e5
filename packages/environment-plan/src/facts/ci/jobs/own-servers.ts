/** In CI each job has its own servers. Here equal ones with the same setup are shared, and any other gets another port. */
import { canonicalJson } from '@whoosh/stdx';
import { type JobLine } from '../translate/job-facts.ts';
import { isBuild } from '../translate/roles.ts';
import { portOf, type Server } from '../translate/servers.ts';
import { isInstall, isPlainUtility } from './late-lines.ts';
import { type ChosenJob, mapLines, type SortedJob } from './sort-lines.ts';

/** Returns undefined when the job needs a port that is taken, and does not name it in its tests' variables or commands. */
export function withOwnServers(sorted: SortedJob, earlier: readonly ChosenJob[]): SortedJob | undefined {
  const taken = earlier.flatMap(({ servers }) => servers);
  const dropped = [...sorted.dropped];
  let job = sorted;
  for (const server of sorted.servers) {
    const rival = taken.find((it) => portOf(it) === portOf(server));
    if (rival === undefined) continue;
    const isSame = login(rival) === login(server) && rival.entry.server === server.entry.server;
    if (isSame && earlier.some((it) => it.servers.includes(rival) && dataOf(it) === dataOf(sorted))) continue;
    const moved = move(job, server, [...taken, ...job.servers]);
    if (moved !== undefined) job = moved;
    else if (login(rival) !== login(server)) return undefined;
    else if (!isSame) {
      const text = `${server.entry.server} in job ${job.job.name}`;
      dropped.push({ text, file: server.file, reason: 'conflict', role: 'variant' });
    }
  }
  const hasOwn = job.servers.some((own) => !taken.some((it) => portOf(it) === portOf(own)));
  const setup = job.setup.map((line) =>
    hasOwn && mayFillServer(line) ? { ...line, isForOwnServers: true } : line,
  );
  return { ...job, setup, dropped };
}

function mayFillServer(line: JobLine): boolean {
  return !isInstall(line) && !isPlainUtility(line) && !isBuild(line.reached);
}

function dataOf({ setup }: ChosenJob): string {
  return canonicalJson(setup.filter(mayFillServer).map(({ text, folder = '' }) => [text, folder]));
}

function login({ entry }: Server): string {
  return canonicalJson({ ...entry, server: entry.server.replace(/:.*/, ''), port: 0, alias: '' });
}

function move(job: SortedJob, server: Server, taken: readonly Server[]): SortedJob | undefined {
  const from = portOf(server) ?? 0;
  const { alias: _, ...entry } = server.entry;
  const used = new Set(taken.map(portOf));
  let port = from;
  while (used.has(port)) port += 1;
  // A URL can leave out the usual port. Its scheme begins like the name of the server.
  const url = new RegExp(
    String.raw`\b${server.entry.server.slice(0, 4)}[\w+]*://(?:[^\s/@]*@)?[\w.-]+(?=[/?"'\s]|$)`,
    'g',
  );
  const edit = (text: string): string =>
    text.replaceAll(new RegExp(String.raw`\b${from}\b`, 'g'), String(port)).replaceAll(url, `$&:${port}`);
  const editLine = (line: JobLine): JobLine => ({
    ...line,
    text: edit(line.text),
    prelude: line.prelude.map(edit),
    env: Object.fromEntries(Object.entries(line.env).map(([name, value]) => [name, edit(value)])),
  });
  const namesPort = ({ text, prelude, env }: JobLine): boolean =>
    [text, ...prelude, ...Object.values(env)].some((it) => edit(it) !== it);
  if (!job.checks.some(({ line }) => namesPort(line))) return undefined;
  const servers = job.servers.map((it) => (it === server ? { ...it, entry: { ...entry, port } } : it));
  return { ...mapLines(job, editLine), install: job.install, servers };
}
