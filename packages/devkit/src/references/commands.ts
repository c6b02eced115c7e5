/** The reference of the command `whoosh`, from its parser. */
import { type Command } from 'commander';
import { code, page, plain, table } from './markdown.ts';

export function commandsPage(program: Command): string {
  return page('Commands', 'the help texts of `whoosh`', describe(program, []));
}

function describe(command: Command, parents: readonly string[]): string[] {
  const help = command.createHelp();
  const names = [...parents, command.name()];
  const rows = [
    ...help
      .visibleArguments(command)
      .map((each) => [code(each.name()), plain(help.argumentDescription(each))]),
    ...help
      .visibleOptions(command)
      .filter(({ long }) => long !== '--help')
      .map((each) => [code(help.optionTerm(each)), plain(help.optionDescription(each))]),
  ];
  const notes = readNotes(command);
  return [
    `## ${names.join(' ')}`,
    `\`\`\`text\n${help.commandUsage(command)}\n\`\`\``,
    plain(command.description()),
    ...(rows.length === 0 ? [] : [table(['argument or option', 'meaning'], rows)]),
    ...(notes === '' ? [] : [`\`\`\`text\n${notes}\n\`\`\``]),
    ...help
      .visibleCommands(command)
      .filter((each) => each.name() !== 'help')
      .flatMap((each) => describe(each, names)),
  ];
}

/** Commander has no getter for the text of `addHelpText`, so this takes what it prints after the usual help. */
function readNotes(command: Command): string {
  let printed = '';
  command.configureOutput({ writeOut: (text) => void (printed += text) }).outputHelp();
  return printed.slice(command.helpInformation().length).trim();
}
