import type { secrets } from '@whoosh/contracts';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { table } from '../domain/table.ts';
import { findRepository } from '../rest/find-entity.ts';
import { type Run } from './command.ts';

const FROM_INPUT = 'Type it at the prompt, or pass it as standard input: `… < token.txt`.';

export function addSecretCommands(repos: Command, run: Run): void {
  const group = repos
    .command('secrets')
    .description('store the values that the install of a repository needs');
  const repository = '<owner/name>';
  run(group.command('list', { isDefault: true }).argument(repository).description('list their names'), list);
  run(
    group
      .command('set')
      .argument(repository)
      .argument('<secret>')
      // The parser would print a value that somebody has passed by mistake.
      .allowExcessArguments()
      .description('store or replace one. The value comes from standard input or a hidden prompt'),
    set,
  );
  run(group.command('delete').argument(repository).argument('<secret>').description('delete one'), remove);
}

async function list({ rest, terminal, print }: Context, [fullName]: readonly string[]): Promise<void> {
  const { id, full_name: repository } = await findRepository(rest, fullName);
  const found = await rest.get<secrets.SecretList>(`/api/v1/repositories/${id}/secrets`);
  const rows = found.items.map(({ name, changed_at: at, is_readable: isReadable }) => [
    name,
    at,
    isReadable ? 'stored' : 'encrypted with a key that WHOOSH no longer has: store it again',
  ]);
  const empty = `There is none yet. Store one with \`whoosh repos secrets set ${repository} SECRET\`.`;
  print(found, rows.length === 0 ? empty : table(['NAME', 'CHANGED', 'STATE'], rows, terminal));
  if (found.change_problem !== null) terminal.writeError(`Warning: ${found.change_problem}`);
}

async function set(context: Context, [fullName, name = '', ...others]: readonly string[]): Promise<void> {
  if (others.length > 0 || name.includes('=')) {
    throw new CliError(
      EXIT.usage,
      `Nothing was stored. The value is no argument, because other users and the history of your shell can read those. ${FROM_INPUT}`,
    );
  }
  const { path, repository } = await findSecret(context, fullName, name);
  const value = await readValue(context, name);
  context.print(
    await context.rest.send('PUT', path, { value }),
    `${name} is stored for ${repository}. \`install\` gets it when \`secrets\` in .whoosh.yaml names it.`,
  );
}

async function remove(context: Context, [fullName, name = '']: readonly string[]): Promise<void> {
  const { path, repository } = await findSecret(context, fullName, name);
  context.print(await context.rest.send('DELETE', path), `${repository} no longer has the secret ${name}.`);
}

async function findSecret({ rest }: Context, fullName: string | undefined, name: string) {
  // A name such as `..` would change the path to that of the repository.
  if (!/^\w+$/.test(name))
    throw new CliError(EXIT.usage, 'The name of a secret has only letters, digits and _, as NPM_TOKEN has.');
  const { id, full_name: repository } = await findRepository(rest, fullName);
  return { path: `/api/v1/repositories/${id}/secrets/${name}`, repository };
}

/** One line loses its line end. Several lines keep the last one, because the readers of key files need it. */
async function readValue({ terminal }: Context, name: string): Promise<string> {
  const input = terminal.isInputTerminal
    ? await terminal.ask(`Value of ${name} (hidden): `, { isHidden: true })
    : await terminal.readInput();
  const text = input.replaceAll('\r\n', '\n');
  if (text.trim() === '') throw new CliError(EXIT.usage, `The value is empty. ${FROM_INPUT}`);
  if (text.includes('\ufffd'))
    throw new CliError(EXIT.usage, 'The value is neither UTF-8 nor UTF-16. Encode other data with base64.');
  return /^([^\n]*)\n*$/.exec(text)?.[1] ?? text;
}
