/** `whoosh settings` and `whoosh receivers`: what an administrator changes and tests while WHOOSH runs. */
import type { needs, settings } from '@whoosh/contracts';
import { authorName } from '@whoosh/contracts/words';
import { nearestName, plural } from '@whoosh/stdx';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { table } from '../domain/table.ts';
import { clock, day } from '../domain/words.ts';
import { type Run } from './command.ts';
import { readToken } from './read-token.ts';

const PATH = '/api/v1/settings';
const SOURCES = {
  none: '-',
  start: 'the start',
  changed: 'changed',
  environment: 'the environment (fixed)',
} as const;

export function addSettingCommands(program: Command, run: Run): void {
  const group = program
    .command('settings')
    .description('change budgets, the default agent and keys while WHOOSH runs');
  run(
    group.command('list', { isDefault: true }).description('show them, and where each value comes from'),
    list,
  );
  run(group.command('history').description('show who has changed what'), history);
  run(
    group
      .command('set')
      .argument('<name>', 'such as WHOOSH_BUDGET_TASK, or budget-task')
      .argument('[value]', 'a key is read from standard input instead')
      .description('change one; work that waited for it goes on'),
    set,
  );
  run(
    group.command('reset').argument('<name>').description('return to the value of the start'),
    async (context, [text = '']) => {
      const { name } = await find(context, text);
      show(context, await context.rest.send<settings.Changed>('DELETE', `${PATH}/${name}`));
    },
  );
  const receivers = program
    .command('receivers')
    .description('show and test the chats that hear when you are needed');
  run(
    receivers.command('list', { isDefault: true }).description('show those of WHOOSH_RECEIVERS'),
    listReceivers,
  );
  run(
    receivers.command('test').argument('<name>').description('send a test message'),
    async ({ rest, print }, [name = '']) => {
      const view = await rest.send<needs.ReceiverView>(
        'POST',
        `/api/v1/receivers/${encodeURIComponent(name)}/test`,
        {},
      );
      if (view.problem !== null)
        throw new CliError(EXIT.failed, `${name} has not accepted the message. ${view.problem}`);
      print(view, `${name} has accepted the message.`);
    },
  );
}

function valueText({ value, is_secret: isSecret, source }: settings.SettingView): string {
  return isSecret && source !== 'none' ? '(hidden)' : (value ?? '-');
}

async function list({ rest, terminal, print }: Context): Promise<void> {
  const all = await rest.get<settings.Settings>(PATH);
  const rows = all.items.map((item) => {
    const change = item.source === 'changed' ? all.changes.find(({ name }) => name === item.name) : undefined;
    return [
      item.name,
      valueText(item),
      change ? `${authorName(change.by)}, ${day(change.at)}` : SOURCES[item.source],
    ];
  });
  const footer =
    'Change one with `whoosh settings set NAME VALUE`, a key with `whoosh settings set NAME < key.txt`, and the token of Gitea with `whoosh gitea connect ADDRESS`.';
  print(all, `${table(['SETTING', 'VALUE', 'FROM'], rows, terminal)}\n\n${footer}`);
}

async function history({ rest, terminal, print }: Context): Promise<void> {
  const { changes } = await rest.get<settings.Settings>(PATH);
  const rows = changes.map(({ at, by, name, value, is_reset: isReset }) => [
    `${day(at)} ${clock(at)}`,
    authorName(by),
    name,
    isReset ? '(reset)' : (value ?? '(hidden)'),
  ]);
  print(
    changes,
    rows.length === 0
      ? 'Nobody has changed a setting yet.'
      : table(['WHEN', 'WHO', 'SETTING', 'VALUE'], rows, terminal),
  );
}

async function find({ rest }: Context, text: string): Promise<settings.SettingView> {
  const { items } = await rest.get<settings.Settings>(PATH);
  const wanted = `WHOOSH_${text
    .toUpperCase()
    .replaceAll(/[-.]/g, '_')
    .replace(/^WHOOSH_/, '')}`;
  const found = items.find(({ name }) => name === wanted);
  if (found !== undefined) return found;
  if (wanted === 'WHOOSH_GITEA_TOKEN')
    throw new CliError(EXIT.usage, 'Change the token of Gitea with `whoosh gitea connect ADDRESS`.');
  const nearest = nearestName(
    wanted,
    items.map(({ name }) => name),
  );
  const hint =
    nearest === undefined
      ? '`whoosh settings` lists those that can. Others go into settings.env.'
      : `Did you mean ${nearest}?`;
  throw new CliError(EXIT.usage, `${wanted} cannot change while WHOOSH runs. ${hint}`);
}

async function set(context: Context, [text = '', given]: readonly string[]): Promise<void> {
  const { name, is_secret: isSecret, change_problem: problem } = await find(context, text);
  if (problem !== null) throw new CliError(EXIT.failed, problem);
  if (isSecret && given !== undefined)
    throw new CliError(
      EXIT.usage,
      `Other users can see arguments, so a key comes from standard input: \`whoosh settings set ${name} < key.txt\`.`,
    );
  const value = isSecret ? await readToken(context.terminal, 'The key is missing on standard input.') : given;
  if (value === undefined)
    throw new CliError(EXIT.usage, `The value is missing: \`whoosh settings set ${name} VALUE\`.`);
  show(context, await context.rest.send<settings.Changed>('PUT', `${PATH}/${name}`, { value }));
}

function show({ print }: Context, changed: settings.Changed): void {
  const { name, resumed } = changed;
  const work =
    resumed === null
      ? ' The monitor does not answer, so stopped tasks need a retry.'
      : resumed === 0
        ? ''
        : ` The work on ${plural(resumed, 'task')} goes on.`;
  print(
    changed,
    `${name} is ${changed.source === 'none' ? 'not set' : changed.is_secret ? 'set' : changed.value} now.${work}`,
  );
}

async function listReceivers({ rest, terminal, print }: Context): Promise<void> {
  const { items } = await rest.get<{ items: needs.ReceiverView[] }>('/api/v1/receivers');
  const rows = items.map(({ name, format, problem }) => [name, format, problem ?? '-']);
  const empty =
    'There is none. Add a line such as WHOOSH_RECEIVERS=team=slack+https://hooks.slack.com/… to settings.env, and run `whoosh up`.';
  print(items, rows.length === 0 ? empty : table(['RECEIVER', 'GETS', 'PROBLEM'], rows, terminal));
}
