/** The command line of `whoosh`: its commands, and what happens with their results and errors. */
import { setTimeout as wait } from 'node:timers/promises';
import tab from '@bomb.sh/tab/commander';
import { Command, CommanderError } from 'commander';
import { CliError, EXIT } from './cli-error.ts';
import { addAccessCommands } from './commands/access.ts';
import { addAgentCommand } from './commands/agents.ts';
import { addBackbeatCommands } from './commands/backbeat.ts';
import { type Run } from './commands/command.ts';
import { addGiteaCommands } from './commands/gitea.ts';
import { addHistoryCommands } from './commands/history.ts';
import { addInsightsCommand } from './commands/insights.ts';
import { addIssueCommands } from './commands/issues.ts';
import { addLanguageModelCommand } from './commands/language-model.ts';
import { addCouncilCommands, addTeamCommands } from './commands/owners.ts';
import { addRepositoryCommands } from './commands/repositories.ts';
import { addSettingCommands } from './commands/settings.ts';
import { addStateCommands } from './commands/state.ts';
import { addUpkeepCommands } from './commands/upkeep.ts';
import { findConnection } from './connection/connection.ts';
import { type Context } from './context.ts';
import { plainText } from './domain/plain-text.ts';
import { RestClient } from './rest/rest-client.ts';
import { type Terminal } from './terminal.ts';
import { describeVersion } from './version.ts';

interface GlobalOptions {
  readonly url?: string;
  readonly tokenFile?: string;
  readonly json?: true;
}

/** The headings of the help. The commands of the launcher come before them. */
const GROUPS = {
  'Work:': 'task brief repos upkeep insights prove skill',
  'Look and repair:': 'status doctor explain agents councils teams reports dead-letters',
  'Sign in:': 'login logout connect disconnect token',
  'Configure:': 'gitea sign-in settings receivers tempo llm complete',
};

const FOOTER = `
An ISSUE is owner/name#7, #7, or the address of the issue or of its pull request. A repository can be its address too.
Exit codes: 0 done, 1 failed, 2 wrong usage, 3 unavailable, 4 no permission, 5 not found.
Completion: source <(whoosh complete bash), also for zsh and fish.`;

/** Runs one command line without the name of the program. Returns the exit code. `addCommands` adds those of the launcher. */
export async function runProgram(
  args: readonly string[],
  terminal: Terminal,
  addCommands?: (program: Command) => void,
): Promise<number> {
  const safe: Terminal = {
    ...terminal,
    readInput: () => terminal.readInput(),
    write: (line) => terminal.write(plainText(line)),
    writeError: (line) => terminal.writeError(plainText(line)),
  };
  try {
    await createProgram(safe, addCommands).parseAsync(args, { from: 'user' });
    return EXIT.ok;
  } catch (cause) {
    // The parser has printed its message already.
    if (cause instanceof CommanderError) return cause.exitCode === 0 ? EXIT.ok : EXIT.usage;
    safe.writeError(cause instanceof Error ? cause.message : String(cause));
    return cause instanceof CliError ? cause.exitCode : EXIT.failed;
  }
}

export function createProgram(terminal: Terminal, addCommands?: (program: Command) => void): Command {
  const program = new Command('whoosh')
    .description('Turns issues into the work of AI agents, and shows what they do.')
    .option('-V, --version', 'print the version and its commit')
    .on('option:version', () => {
      terminal.write(describeVersion());
      throw new CommanderError(0, 'commander.version', '');
    })
    .option('--json', 'print JSON')
    .option('--url <address>', 'of WHOOSH; also WHOOSH_URL')
    .option('--token-file <file>', 'with the token; also WHOOSH_TOKEN_FILE or WHOOSH_TOKEN')
    .configureHelp({ showGlobalOptions: true })
    .configureOutput({
      writeOut: (text) => terminal.write(text.trimEnd()),
      writeErr: (text) => terminal.writeError(text.trimEnd()),
    })
    .showHelpAfterError('Add --help for the usage.')
    .addHelpText('after', FOOTER)
    .exitOverride();
  const run = runner(program, terminal);
  addCommands?.(program);
  addStateCommands(program, run);
  addAccessCommands(program, run, terminal);
  addGiteaCommands(program, run);
  addSettingCommands(program, run);
  addRepositoryCommands(program, run);
  addIssueCommands(program, run, 'brief');
  addIssueCommands(program, run, 'work');
  addUpkeepCommands(program, run);
  addInsightsCommand(program, run);
  addCouncilCommands(program, run);
  addTeamCommands(program, run);
  addAgentCommand(program, run);
  addBackbeatCommands(program, run);
  addHistoryCommands(program, run);
  addLanguageModelCommand(program, run);
  tab(program);
  program.commands
    .find((each) => each.name() === 'complete')
    ?.description('print the completion script of a shell');
  for (const command of program.commands) {
    const group = Object.entries(GROUPS).find(([, names]) => names.split(' ').includes(command.name()));
    command.helpGroup(group?.[0] ?? 'Run WHOOSH:');
  }
  program.commandsGroup('Help:').helpCommand(true);
  return program;
}

function runner(program: Command, terminal: Terminal): Run {
  return (command, work) => {
    command.action(async () => {
      const { url, tokenFile, json } = program.opts<GlobalOptions>();
      const context: Context = {
        rest: new RestClient(await findConnection({ url, tokenFile }, terminal), {
          say: (line) => terminal.writeError(line),
        }),
        terminal,
        isJson: json === true,
        nowMs: () => Date.now(),
        wait: (ms) => wait(ms),
        print: (data, text) => terminal.write(json === true ? JSON.stringify(data, undefined, 2) : text),
      };
      await work(context, command.args, command.opts());
    });
  };
}
