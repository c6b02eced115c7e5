import { type Entry, fieldName, objectShape, type Shape, type Surface } from '../shape.ts';
import { type Checkout } from './checkout.ts';

const PROGRAM = 'packages/cli/src/program.ts';
const LAUNCHER = 'packages/launcher/src/commands/commands.ts';

/** The parts of Commander's classes that describe a command line. */
interface Command {
  readonly commands: readonly Command[];
  readonly registeredArguments: readonly { required: boolean; variadic: boolean; argChoices?: string[] }[];
  readonly options: readonly {
    long?: string;
    short?: string;
    mandatory: boolean;
    required: boolean;
    argChoices?: string[];
  }[];
  name(): string;
  aliases(): string[];
  parseAsync: (this: Command) => unknown;
}

/** Reads the commands, arguments and options of `whoosh` from the parser that it builds. */
export async function extractCommands(checkout: Checkout): Promise<Surface> {
  if (!checkout.has('packages/cli')) return {};
  const { prototype } = checkout.dependency<{ Command: { prototype: Command } }>(
    'commander',
    PROGRAM,
  ).Command;
  const { runProgram } = await checkout.import<{
    runProgram: (args: string[], terminal: object, addCommands?: unknown) => Promise<number>;
  }>(PROGRAM);
  const launcher = checkout.has(LAUNCHER)
    ? await checkout.import<{ addLauncherCommands: unknown }>(LAUNCHER)
    : undefined;
  let surface: Surface = {};
  prototype.parseAsync = function () {
    surface = Object.fromEntries(describe(this, 'command'));
  };
  await runProgram(
    [],
    { writeError: (line: string) => process.stderr.write(`${line}\n`) },
    launcher?.addLauncherCommands,
  );
  return surface;
}

function describe(command: Command, parent: string): [string, Entry][] {
  const value = (choices: string[] | undefined): Shape => ({
    type: 'string',
    ...(choices && { enum: choices }),
  });
  const accepts = objectShape([
    ...command.registeredArguments.map(
      ({ required, argChoices }, index) =>
        [fieldName(`argument ${index + 1}`, required), value(argChoices)] as const,
    ),
    ...command.options.flatMap(({ long, short, mandatory, required, argChoices }) =>
      [long, short]
        .filter((name) => name !== undefined)
        .map(
          (name) => [fieldName(name, mandatory), required ? value(argChoices) : { type: 'boolean' }] as const,
        ),
    ),
  ]);
  return [command.name(), ...command.aliases()].flatMap((name) => [
    [`${parent} ${name}`, { accepts }] satisfies [string, Entry],
    ...command.commands.flatMap((each) => describe(each, `${parent} ${name}`)),
  ]);
}
