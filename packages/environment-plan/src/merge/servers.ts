/** Merges the servers of jobs, of test scripts and of Compose files. */
import { findContainers } from '../facts/ci/read/containers.ts';
import { describeLine } from '../facts/ci/translate/lines.ts';
import { CONTAINER_COMMAND, roleOf } from '../facts/ci/translate/roles.ts';
import { portOf, type Server } from '../facts/ci/translate/servers.ts';
import { withoutContainerWrapper } from '../facts/ci/translate/container-wrapper.ts';
import { type Facts } from '../facts/facts.ts';
import { stackOfContainers } from '../facts/stacks.ts';
import { type LeftOut } from '../plan/plan.ts';
import { asScriptLine } from '../shell/render.ts';
import { reachLine } from '../shell/statements.ts';
import { NAME_CHARACTERS_MAX } from './checks.ts';
import { type Draft, replaceCheck } from './draft.ts';

const SERVERS_MAX = 10;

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

/** A detected check whose script starts servers in containers gets these servers, and runs the other commands of the script. */
export function withServersOfScripts(start: Draft, { view: { folderAt } }: Facts): Draft {
  return start.checks.reduce((draft, check) => {
    const [wrapper] = check.lines;
    const inner =
      wrapper?.origin === 'manifest' ? withoutContainerWrapper(asScriptLine(wrapper), folderAt) : undefined;
    if (wrapper === undefined || inner === undefined) return draft;
    const unread: LeftOut[] = [];
    const scope = { ...wrapper, root: folderAt(''), leave: (part: LeftOut) => unread.push(part) };
    const read = inner.map((line) => {
      const reached = reachLine(line, folderAt);
      return {
        line: { ...line, role: roleOf(reached) },
        commands: reached.filter(({ bare }) => CONTAINER_COMMAND.test(bare)),
      };
    });
    const containers = read
      .flatMap(({ commands }) => commands)
      .flatMap(({ words, folder }) => findContainers(words, { ...scope, folder }));
    const { servers, leftOut } = stackOfContainers(containers, wrapper.file, unread);
    const lines = read.flatMap(({ line, commands }) =>
      commands.length > 0 || /^sleep \S+$/.test(line.text) ? [] : line,
    );
    const name = describeLine(lines.find(({ role }) => role === 'tests') ?? wrapper, NAME_CHARACTERS_MAX);
    const dropped = read
      .filter(({ commands }) => commands.some(({ words }) => words.includes('exec')))
      .map(({ line: { text, file } }): LeftOut => ({ text, file, reason: 'container' }));
    return {
      ...replaceCheck(draft, check, [{ ...check, name, lines }]),
      servers: mergeServers([...draft.servers, ...servers]),
      leftOut: [...draft.leftOut, ...leftOut, ...dropped],
    };
  }, start);
}
