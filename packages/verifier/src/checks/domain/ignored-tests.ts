/** Finds out whether a check ends with the exit code 0 although its tests fail. When that is uncertain, the answer is no. */
import { CONDITION } from '@whoosh/ecosystems';
import { mayRunTests, startsScript } from '@whoosh/ecosystems/runners';
import { type Command, forEachChild, parse, type SyntaxNode } from 'unbash';

/** These commands run no test, and their exit code does not depend on one. */
const UTILITY =
  /^(?:\S*\/)?(?:true|:|exit 0|echo|printf|tee|cat|head|tail|rm|rmdir|mkdir|cp|mv|cd|popd|p?kill|sleep|date|docker(?:[ -]compose)? (?:stop|rm|kill|down))(?::?\s|$)/;
/** These commands can end the shell at any place. */
const ENDS_SHELL = /^(?:exit(?! 0$)|exec|trap|eval)\b|^kill .*(?:\$\$|\b0)$/;
/** Example: `make[1]: [Makefile:2: test] Error 1 (ignored)`. */
const IGNORED_BY_MAKE = /^\w*make\b.* Error \d+ \(ignored\)$/;

/**
 * Whether no command from the first tests on can fail the script, as in `npm test || true` and `sh test.sh | tee log`.
 *
 * @param options the options with which the shell starts, such as `-e -o pipefail`
 */
export function ignoresTests(script: string, options = ''): boolean {
  const parsed = parse(script);
  const commands = commandsIn(parsed);
  const text = ({ name, end }: Command) => (name ? script.slice(name.pos, end) : 'true');
  const first = commands.find((it) => isTestCommand(text(it)));
  if (first === undefined || parsed.errors?.length) return false;
  // A command before the tests matters only when a trap or a function can run it later.
  const later = commands.filter(({ pos }) => pos >= first.pos || /\b(?:trap|function) |\(\)/.test(script));
  if (later.some((it) => ENDS_SHELL.test(text(it)))) return false;
  const settings = [options, ...commands.map(text).filter((it) => it.startsWith('set '))].join(' ');
  const [hasErrexit, hasPipefail] = [/(?:^| )-[a-z]*e|errexit/.test(settings), settings.includes('pipefail')];
  const listCanFail = (all: readonly SyntaxNode[], isEach: boolean) =>
    all.slice(isEach ? 0 : -1).some(canFail);
  const canFail = (node: SyntaxNode): boolean => {
    if (node.end <= first.pos) return false;
    if (node.type === 'Command') return !UTILITY.test(text(node)) && !startsIgnoringShell(node);
    if (node.type === 'Statement' || node.type === 'Redirected') return canFail(node.command);
    if (node.type === 'BraceGroup' || node.type === 'Subshell') return canFail(node.body);
    if (node.type === 'Script' || node.type === 'CompoundList') return listCanFail(node.commands, hasErrexit);
    if (node.type === 'Pipeline') return listCanFail(node.commands, hasPipefail);
    if (node.type === 'AndOr')
      return listCanFail(node.commands.slice(node.operators.lastIndexOf('||') + 1), true);
    if (node.type !== 'If') return true;
    return (
      [node, ...node.elif].some((it) => canFail(it.then)) || (node.else !== undefined && canFail(node.else))
    );
  };
  return !canFail(parsed);
}

/** Whether the output of make shows a recipe of tests whose failure does not count. A Makefile can give its shell any option. */
export function makeIgnoresTests(lines: readonly string[]): boolean {
  const first = lines.findIndex(isTestCommand);
  // An ignored command before this one can be a preparation.
  const last = lines.findLastIndex((line) => startsScript(line) && isTestCommand(line));
  const isIgnored = (line: string, index: number): boolean =>
    IGNORED_BY_MAKE.test(line)
      ? first >= 0 &&
        first < index &&
        !lines.slice(Math.max(first, last), index).some((each) => UTILITY.test(each))
      : line.includes('||') && ignoresTests(line, '-e -o pipefail');
  return lines.some((line, index) => index >= last && isIgnored(line, index));
}

function isTestCommand(text: string): boolean {
  return !UTILITY.test(text) && !CONDITION.test(text) && !/ install(?: |$)/.test(text) && mayRunTests(text);
}

/** The steps of CI run as `bash -ec '…'`. */
function startsIgnoringShell({ name, args }: Command): boolean {
  const words = args.map((word) => (word.type === 'Word' ? word.value : word.text));
  const at = words.findIndex((word) => /^-[a-z]*c$/.test(word)) + 1;
  return (
    /^(?:ba)?sh$/.test(name?.value ?? '') &&
    at > 0 &&
    ignoresTests(words[at] ?? '', words.slice(0, at).join(' '))
  );
}

function commandsIn(node: SyntaxNode): Command[] {
  if (node.type === 'Command') return [node];
  const found: Command[] = [];
  forEachChild(node, (child) => void found.push(...commandsIn(child)));
  return found;
}
