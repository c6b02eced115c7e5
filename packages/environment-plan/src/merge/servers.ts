/** Merges the servers of jobs, of test scripts and of Compose files. */
import { quote } from '@whoosh/ecosystems';
import { chooseServer } from '@whoosh/ecosystems/servers';
import { findContainers } from '../facts/ci/read/containers.ts';
import { asScriptLine, describeLine } from '../shell/render.ts';
import { containerCommands, roleOf } from '../facts/ci/translate/roles.ts';
import { portOf, type Server, serverOf } from '../facts/ci/translate/servers.ts';
import { withoutContainerWrapper } from '../facts/ci/translate/container-wrapper.ts';
import { type Facts } from '../facts/facts.ts';
import { type LeftOut, type StepLine } from '../plan/plan.ts';
import { reachLine } from '../shell/reach.ts';
import { type Draft, replaceCheck } from './draft.ts';

const SERVERS_MAX = 10;
const START_SCRIPTS_MAX = 30;

/** The first server for a port counts. */
export function mergeServers(servers: readonly Server[]): Server[] {
  const byPort = [...Map.groupBy(servers, portOf).values()]
    .flatMap((same) => same.slice(0, 1))
    .slice(0, SERVERS_MAX);
  return byPort.map((server, index) =>
    byPort.findIndex(({ name }) => name === server.name) === index
      ? server
      : { ...server, name: `${server.name}-${index}` },
  );
}

/** The setup begins with the scripts that the images would run, which often create the database of the tests. */
export function withStartScripts(draft: Draft, mayRun: boolean): Draft {
  const [lines, leftOut]: [StepLine[], LeftOut[]] = [[], [...draft.leftOut]];
  const kinds = draft.servers.map(({ entry }) => chooseServer(entry.server)?.kind);
  for (const [index, { name, file, entry, init: { files = [], env = {} } = {} }] of draft.servers.entries()) {
    // The clients reach only the first server of a kind.
    const isFirst = kinds.findIndex((it) => it?.port === kinds[index]?.port) === index;
    const client = isFirst && mayRun ? kinds[index]?.sqlClient?.(entry) : undefined;
    for (const path of files) {
      const isShell = path.endsWith('.sh');
      // A setup can run again on the same data, and then these scripts fail.
      const text = `{ ${isShell ? 'bash' : `${client} <`} ${quote(path)} || true; }`;
      if (client === undefined || !/\.(?:sh|sql)$/.test(path) || lines.length === START_SCRIPTS_MAX)
        leftOut.push({ text: `the start script ${path}`, file, reason: 'container' });
      else
        lines.push({
          text,
          folder: '',
          role: 'setup',
          origin: 'script',
          file,
          group: `service ${name}`,
          env: isShell ? env : {},
          prelude: [],
        });
    }
  }
  return { ...draft, setup: [...lines, ...draft.setup], leftOut };
}

/** A detected check whose script starts servers in containers gets these servers, and runs the other commands of the script. */
export function withServersOfScripts(start: Draft, { view: { folderAt } }: Facts): Draft {
  return start.checks.reduce((draft, check) => {
    const [wrapper] = check.lines;
    if (wrapper?.origin !== 'manifest') return draft;
    const inner = withoutContainerWrapper(asScriptLine(wrapper), folderAt);
    if (inner === undefined) return draft;
    const read = inner.map((line) => {
      const reached = reachLine(line, folderAt);
      return { line: { ...line, role: roleOf(reached) }, commands: containerCommands(reached) };
    });
    const all = read.flatMap(({ commands }) => commands);
    const { containers, unread } = findContainers(all, wrapper, folderAt(''));
    const lost = containers
      .filter((it) => !serverOf(it))
      .map((it): LeftOut => ({ text: `service ${it.name}`, file: it.file, reason: 'container' }));
    const lines = read.flatMap(({ line, commands }) =>
      commands.length > 0 || /^sleep \S+$/.test(line.text) ? [] : line,
    );
    const name = describeLine(lines.find(({ role }) => role === 'tests') ?? wrapper);
    const dropped = read
      .filter(({ commands }) => commands.some(({ words }) => words.includes('exec')))
      .map(({ line: { text, file } }): LeftOut => ({ text, file, reason: 'container' }));
    return {
      ...replaceCheck(draft, check, [{ ...check, name, lines }]),
      servers: mergeServers([...draft.servers, ...containers.flatMap((it) => serverOf(it) ?? [])]),
      leftOut: [...draft.leftOut, ...unread, ...lost, ...dropped],
    };
  }, start);
}
