/** Parts of a valid file that are probably mistakes. Each of them can also be meant, so the file is still used. */
import { misspeltPlaceholders } from '@whoosh/stdx';
import { type Path, type Problem } from '@whoosh/yaml-files';
import { scheduleDoubts } from '../upkeep/schedule-doubts.ts';
import { commandServices, RulesFile } from './rules-file.ts';

type Written = (path: Path) => string;

/** A line that ends with an operator, or a next one that begins with an option or an operator, goes on. */
const SECOND_COMMAND = /[^\s&|;,>+-][ \t]*\n\s*[^\s&|<>-]/;

export function findDoubts(file: RulesFile, written: Written): Problem[] {
  const at = (path: Path, messages: readonly (string | false)[]) =>
    messages.flatMap((message) => (message === false ? [] : [{ path, message }]));
  return [
    ...commandsOf(file).flatMap(([path, command]) => at(path, commandDoubts(command, written(path)))),
    ...commandServices(file.services).flatMap(([name, { run, ready }]) => [
      ...at(['services', name, 'run'], misspeltPlaceholders(run, ['port', 'data'])),
      ...at(
        ['services', name, 'ready'],
        [
          ready !== 'port' &&
            /^\{?port\}?$|^\d+$/i.test(ready) &&
            'this runs as a command (did you mean `port`?)',
        ],
      ),
    ]),
    ...Object.entries(file.env).flatMap(([name, value]) =>
      at(
        ['env', name],
        [
          ...misspeltPlaceholders(value, ['checkout', 'home']),
          Object.hasOwn(RulesFile.shape, name) &&
            'this sets a variable. If you mean the key of the file, remove its indent',
        ],
      ),
    ),
    ...(file.upkeep?.schedules ?? []).flatMap((schedule, index) =>
      scheduleDoubts(schedule).map(({ key, message }) => ({
        path: ['upkeep', 'schedules', index, key],
        message,
      })),
    ),
    ...(['protected', 'allowed'] as const).flatMap((key) =>
      file.paths[key].flatMap((pattern, index) =>
        at(
          ['paths', key, index],
          [
            /, /.test(pattern) && 'this is one pattern. Write each pattern as an entry of its own',
            /\w\\[\w*]/.test(pattern) && 'write `/` between folders, not a backslash',
          ],
        ),
      ),
    ),
  ];
}

function commandDoubts(command: string, written: string): (string | false)[] {
  const isFolded = !/^["'|]/.test(written);
  return [
    isFolded &&
      SECOND_COMMAND.test(written) &&
      'YAML joins these lines to one command. For several commands, begin the value with `|`',
    /(?:^|[\s=])(?:[“„‘]\S|[–—]\w)/.test(command.replaceAll(/"[^"]*"|'[^']*'/g, '')) &&
      'a shell does not understand typographic quotes and dashes. Type them again',
  ];
}

function commandsOf({ install, setup, services, checks = [] }: RulesFile): [Path, string][] {
  const of = (path: Path, step: string | false | { run: string } | undefined): [Path, string][] => {
    if (typeof step === 'object') return [[[...path, 'run'], step.run]];
    return typeof step === 'string' ? [[path, step]] : [];
  };
  return [
    ...of(['install'], install),
    ...of(['setup'], setup),
    ...commandServices(services).flatMap(([name, service]) => of(['services', name], service)),
    ...checks.flatMap((check, index) => of(['checks', index], check)),
  ];
}
