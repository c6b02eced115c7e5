import { randomUUID } from 'node:crypto';
import type { organisations, repositories } from '@whoosh/contracts';
import { repositoryPattern } from '@whoosh/stdx/repository-name';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { introductionText } from '../domain/introduction-text.ts';
import { setupProblemText } from '../domain/setup-problem.ts';
import { table } from '../domain/table.ts';
import { words } from '../domain/words.ts';
import { checkedName, findRepository } from '../rest/find-entity.ts';
import { type Run } from './command.ts';
import { addPattern, introduce, type PatternOptions, PATTERNS_PATH, unfollow } from './patterns.ts';
import { addQueueCommand } from './merge-queue.ts';
import { addSecretCommands } from './secrets.ts';
import { addSetupCommand } from './setup.ts';

type Repository = repositories.RepositoryView;

const LIST_MAX = 1_000;
const SCAN_EVERY_MS = 2_000;
const PATH = '/api/v1/repositories';

export function addRepositoryCommands(program: Command, run: Run): void {
  const group = program.command('repos').description('list, add, set up and remove repositories');
  run(
    group.command('list', { isDefault: true }).description('list the repositories that WHOOSH watches'),
    list,
  );
  const name = '<owner/name>';
  run(
    group
      .command('add')
      .argument(name, "or its address; for many: an organisation, or a pattern such as 'acme/shop-*'")
      .description('watch repositories, and show what WHOOSH detects in them')
      .option('--dry-run', 'with a pattern: only show the repositories, and the work that would start')
      .option('--yes', 'with a pattern: do not ask')
      .option('--follow', 'with a pattern: also add later repositories that match'),
    add,
  );
  run(
    group
      .command('remove')
      .argument(name)
      .description('watch it no longer, and delete its secrets; or follow a pattern no longer'),
    async (context, [full = '']) => {
      const pattern = repositoryPattern(full);
      if (pattern !== undefined) return await unfollow(context, pattern);
      const { id, full_name: removed } = await findRepository(context.rest, full);
      context.print(
        await context.rest.send('DELETE', `${PATH}/${id}`),
        `WHOOSH no longer watches ${removed}.`,
      );
    },
  );
  run(group.command('scan').argument(name).description('read all issues again'), async (context, [full]) => {
    const { id } = await findRepository(context.rest, full);
    await context.rest.send('POST', `${PATH}/${id}/sync`, { full: true });
    await waitForScan(context, id);
  });
  addSetupCommand(group, run);
  addSecretCommands(group, run);
  addQueueCommand(group, run);
}

async function list({ rest, terminal, print }: Context): Promise<void> {
  const items = await rest.list<Repository>(PATH, { limit: LIST_MAX });
  // Only for administrators, and not with an older WHOOSH.
  const optional = <Item>(path: string) =>
    rest.get<{ items: Item[] }>(path).then(
      (all) => all.items,
      (): Item[] => [],
    );
  const trials = await optional<organisations.Trial>('/api/v1/repository-trials');
  const patterns = await optional<organisations.PatternView>(PATTERNS_PATH);
  const checksOf = ({ id, setup_problem: problem }: Repository) =>
    problem ? 'not set up' : words(trials.find((trial) => trial.repository_id === id)?.status ?? '-');
  const rows = items
    .filter(({ removed_at: removedAt }) => removedAt === null)
    .map((one) => [
      one.full_name,
      words(one.sync_status),
      one.webhook,
      checksOf(one),
      one.sync_error ?? one.url,
    ]);
  const empty = 'There is none yet. Add one with `whoosh repos add OWNER/NAME`.';
  const lines = [
    rows.length === 0
      ? empty
      : table(['REPOSITORY', 'STATE', 'WEBHOOK', 'CHECKS', 'ADDRESS'], rows, terminal),
    ...items.flatMap((one) => {
      const problem = setupProblemText(one);
      return problem ? `${one.full_name} is ${problem.text}. ${problem.advice}` : [];
    }),
    ...patterns.map(
      ({ pattern, by }) => `WHOOSH adds later repositories that match ${pattern}, as ${by} has chosen.`,
    ),
  ];
  print(items, lines.join('\n'));
}

async function add(context: Context, [text = '']: readonly string[], options: PatternOptions): Promise<void> {
  const pattern = repositoryPattern(text);
  if (pattern !== undefined) return await addPattern(context, pattern, options);
  const request = { full_name: checkedName(text) };
  if (options.dryRun ?? options.follow)
    throw new CliError(EXIT.usage, `--dry-run and --follow need a pattern, such as '${request.full_name}*'.`);
  const { id, full_name: name } = await context.rest.send<Repository>('POST', PATH, request, randomUUID());
  await waitForScan(context, id);
  const found = await introduce(context, id);
  if (!context.isJson) context.terminal.write(introductionText(name, found));
}

export function warnOfObstacle(
  terminal: Context['terminal'],
  { full_name: name, obstacle }: Repository,
): void {
  if (obstacle) terminal.writeError(`Warning: no work can start in ${name}. ${obstacle}`);
}

/** Prints the progress of a scan until it has ended. */
async function waitForScan({ rest, terminal, wait, print }: Context, id: string): Promise<void> {
  for (let before = -1; ;) {
    const repository = await rest.get<Repository>(`${PATH}/${id}`);
    const { full_name: name, scan, sync_status: status, sync_error: error } = repository;
    if (status === 'error')
      throw new CliError(EXIT.failed, `${name} cannot be read: ${error ?? 'unknown reason'}`);
    if (scan === null && status === 'active') {
      const next = repository.obstacle ? '' : ` Create a task with \`whoosh task new TITLE --repo ${name}\`.`;
      print(repository, `WHOOSH watches ${name}.${next}`);
      warnOfObstacle(terminal, repository);
      for (const warning of repository.warnings ?? []) terminal.writeError(`Warning: ${warning}`);
      return;
    }
    const read = scan?.issues_read ?? 0;
    if (read !== before)
      terminal.writeError(
        `  … reading issues: ${read}${scan?.issues_total ? ` of ${scan.issues_total}` : ''}`,
      );
    before = read;
    await wait(SCAN_EVERY_MS);
  }
}
