/** `whoosh councils` and `whoosh teams`: the agents that work together. */
import { randomUUID } from 'node:crypto';
import type { councils, teams } from '@whoosh/contracts';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { decisionText } from '../domain/decision-text.ts';
import { parseReference } from '../domain/reference.ts';
import { fields, table } from '../domain/table.ts';
import { words } from '../domain/words.ts';
import { findBrief, findTask, stopReason } from '../rest/find-entity.ts';
import { type Run } from './command.ts';

type Council = councils.CouncilView;
type Team = teams.TeamView;

const LIMIT = ['--limit <number>', 'how many', '20'] as const;

export function addCouncilCommands(program: Command, run: Run): void {
  const group = program.command('councils').description('list and stop councils, and read their artifacts');
  const list = group
    .command('list', { isDefault: true })
    .description('list the newest councils')
    .option(...LIMIT);
  run<{ limit: string }>(list, async ({ rest, terminal, print }, _args, { limit }) => {
    const items = await rest.list<Council>('/api/v1/councils', { limit: Number(limit) });
    const rows = items.map((one) => [one.id, words(one.status), one.title]);
    const empty = 'There is none yet. Start one with `whoosh brief new TITLE`.';
    print(items, items.length === 0 ? empty : table(['COUNCIL', 'STATE', 'BRIEF'], rows, terminal));
  });
  run(
    group.command('show').argument('<issue or id>').description('show its members and artifacts'),
    async (context, [name = '']) => {
      const council = await findCouncil(context, name);
      context.print(council, councilText(council));
    },
  );
  const read = group
    .command('read')
    .argument('<issue or id>')
    .argument('[artifact]', 'such as scaffold-plan; otherwise all')
    .description('print what it has written');
  run(read, readArtifacts);
  const stop = group.command('stop').argument('<issue or id>').description('stop it and its agents');
  run(stop, async (context, [name = '']) => {
    const { id } = await findCouncil(context, name);
    context.print(
      await context.rest.send('POST', `/api/v1/councils/${id}/cancel`, {}, randomUUID()),
      'Stopped the council. Its agents end now.',
    );
  });
}

export function addTeamCommands(program: Command, run: Run): void {
  const group = program.command('teams').description('list and stop teams, and tell why a team was chosen');
  const list = group
    .command('list', { isDefault: true })
    .description('list the newest teams')
    .option(...LIMIT);
  run<{ limit: string }>(list, async ({ rest, terminal, print }, _args, { limit }) => {
    const items = await rest.list<Team>('/api/v1/teams', { limit: Number(limit) });
    const rows = items.map((one) => [one.id, words(one.status), one.name]);
    const empty = 'There is none yet. Start one with `whoosh task new TITLE`.';
    print(items, items.length === 0 ? empty : table(['TEAM', 'STATE', 'TASK'], rows, terminal));
  });
  run(
    group.command('why').argument('<issue or id>').description('tell why its members were chosen'),
    async (context, [name = '']) => {
      const { id } = await findTeam(context, name);
      const decision = await context.rest.get<teams.CompositionDecision>(`/api/v1/teams/${id}/decision`);
      context.print(decision, decisionText(decision));
    },
  );
  const stop = group.command('stop').argument('<issue or id>').description('stop it and its agent');
  run(stop, async (context, [name = '']) => {
    const { id } = await findTeam(context, name);
    const body = { status: 'cancelled', reason: await stopReason(context.rest) };
    context.print(
      await context.rest.send('PUT', `/api/v1/teams/${id}/status`, body, randomUUID()),
      'Stopped the team. Its agent ends now.',
    );
  });
}

/** Prints the newest version of the artifacts of a council. */
async function readArtifacts(context: Context, [name = '', wanted]: readonly string[]): Promise<void> {
  const council = await findCouncil(context, name);
  const kinds = council.artifacts.map(({ kind }) => kind.replaceAll('_', '-'));
  const chosen = council.artifacts.filter(
    (_, index) => wanted === undefined || kinds[index] === wanted.toLowerCase().replaceAll(/[ _]/g, '-'),
  );
  if (kinds.length === 0) throw new CliError(EXIT.notFound, 'The council has written nothing yet.');
  if (chosen.length === 0)
    throw new CliError(EXIT.notFound, `The council has no artifact ${wanted}. It has ${kinds.join(', ')}.`);
  const artifacts = await Promise.all(
    chosen.map(({ id }) =>
      context.rest.get<councils.ArtifactWithContent>(`/api/v1/councils/${council.id}/artifacts/${id}`),
    ),
  );
  const texts = artifacts.map(({ kind, version, path, content }) =>
    wanted === undefined
      ? `=== ${words(kind)}, version ${version}: ${path}\n\n${content.trimEnd()}\n`
      : content.trimEnd(),
  );
  context.print(artifacts, texts.join('\n'));
}

async function findCouncil({ rest }: Context, name: string): Promise<Council> {
  const reference = parseReference(name);
  if (reference?.kind === 'id') return await rest.get<Council>(`/api/v1/councils/${reference.id}`);
  const task = await findTask(rest, name);
  // A revision or an amendment has a council of its own.
  const id = (await findBrief(rest, task))?.council_id ?? task.council_id;
  if (id === null) throw new CliError(EXIT.notFound, `${name} has no council.`);
  return await rest.get<Council>(`/api/v1/councils/${id}`);
}

async function findTeam({ rest }: Context, name: string): Promise<Team> {
  const reference = parseReference(name);
  if (reference?.kind === 'id') return await rest.get<Team>(`/api/v1/teams/${reference.id}`);
  const { assigned_team_id: id } = await findTask(rest, name);
  if (id === null)
    throw new CliError(
      EXIT.notFound,
      `${name} has no team yet. \`whoosh explain ${name}\` tells what happened so far.`,
    );
  return await rest.get<Team>(`/api/v1/teams/${id}`);
}

function councilText(council: Council): string {
  const seats = [...council.core_agents, ...council.optional_agents];
  const rows = seats.map(({ role, status, agent_id: agent, why }) => [role, status, agent ?? '–', why]);
  const artifacts = council.artifacts.map(({ kind, version, ratified, votes_yes: yes, votes_no: no }) => [
    words(kind),
    String(version),
    ratified ? 'ratified' : 'open',
    `${yes} yes, ${no} no`,
  ]);
  return [
    council.title,
    '',
    fields([
      ['state', words(council.status)],
      ['waits for', council.waiting_for],
      ['reason', council.reason],
      ['round', council.round && `${council.round.number}, ${council.round.phase}`],
    ]),
    '',
    table(['SEAT', 'STATE', 'AGENT', 'WHY'], rows),
    ...(artifacts.length === 0
      ? []
      : [
          '',
          table(['ARTIFACT', 'VERSION', 'STATE', 'VOTES'], artifacts),
          '',
          `Read them with \`whoosh councils read ${council.id}\`.`,
        ]),
  ].join('\n');
}
