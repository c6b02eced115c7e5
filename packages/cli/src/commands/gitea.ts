/** `whoosh gitea`: how WHOOSH reaches the Gitea server. */
import type { gitea } from '@whoosh/contracts';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { fields } from '../domain/table.ts';
import { type Run } from './command.ts';
import { readToken } from './read-token.ts';

type View = gitea.GiteaConnectionView;

const PATH = '/api/v1/gitea';

export function addGiteaCommands(program: Command, run: Run): void {
  const group = program.command('gitea').description('connect your Gitea server, and check the connection');
  run(
    group.command('show', { isDefault: true }).description('check address, token and rights'),
    async (context) => showConnection(context),
  );
  run(
    group
      .command('connect')
      .argument('<address>', 'of Gitea, such as https://gitea.example.com')
      .description("connect WHOOSH to Gitea; the token of WHOOSH's user is read from standard input"),
    connect,
  );
}

async function connect(context: Context, [address = '']: readonly string[]): Promise<void> {
  const token = await readToken(
    context.terminal,
    'The token is missing. Create one in Gitea, under Settings → Applications, with the scopes write:issue, write:repository, read:user and read:organization. With write:user, WHOOSH also sets up the sign-in.',
  );
  await context.rest.send('PUT', PATH, { base_url: address, token });
  await showConnection(context);
}

async function showConnection({ rest, print }: Context): Promise<void> {
  const view = await rest.get<View>(PATH);
  print(view, connectionText(view));
  if (view.checks.some(({ problem }) => problem !== null))
    throw new CliError(EXIT.failed, 'WHOOSH cannot use Gitea fully.');
}

function connectionText({ source, base_url: address, user, checks }: View): string {
  if (source === 'none') return 'There is none yet. Connect your server with `whoosh gitea connect ADDRESS`.';
  return [
    fields([
      ['address', address],
      ['user', user],
    ]),
    '',
    fields(
      checks.map(({ name, problem }) => [problem === null ? 'ok' : 'PROBLEM', withProblem(name, problem)]),
    ),
    '',
    '`whoosh repos` lists the repositories, and `whoosh repos add OWNER/NAME` adds one.',
  ].join('\n');
}

function withProblem(name: string, problem: string | null): string {
  return problem === null ? name : `${name}: ${problem}`;
}
