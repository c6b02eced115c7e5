/** The commands of an agent that may only read. None of them writes a file or starts another program. */

const READERS = new Set('cat cd cut echo grep head ls nl printf pwd tail true wc'.split(' '));
const GIT_READERS = new Set('blame diff grep log ls-files ls-tree rev-parse show status'.split(' '));

export const ONLY_READING =
  'the pull request has code that must not run on this machine, so the agent may only read, for example with cat, grep and git show';

export function isReader(name: string, args: readonly string[]): boolean {
  const lacks = (option: RegExp) => !args.some((arg) => option.test(arg));
  switch (name) {
    case 'git': {
      const [command = ''] = args[0] === '--no-pager' ? args.slice(1) : args;
      // Git accepts each unique beginning of a long option.
      return GIT_READERS.has(command) && lacks(/^(?:--op|--ou|--ext-|-\w*O)/);
    }
    case 'rg':
      return lacks(/^--(?:pre|hostname-bin)/);
    case 'find':
      return lacks(/^-(?:exec|ok|delete|fls|fprint)/);
    case 'sed':
      return args[0] === '-n' && /^\d+(?:,(?:\d+|\$))?p$/.test(args[1] ?? '') && lacks(/^-(?!n$)/);
    default:
      return READERS.has(name);
  }
}
