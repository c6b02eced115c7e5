import { JAVA_LINTER } from '../lint-commands.ts';

/** A wrapper downloads its tool, often from a host that the machine cannot reach. Then the installed tool runs. */
export function wrapperOr(wrapper: string, tool: string): string {
  return `"$(./${wrapper} --version >/dev/null 2>&1 && echo ./${wrapper} || echo ${tool})"`;
}

/** The versions of the JDK that can compile for this version of Java, in the syntax of npm. */
export function jdkRange(target: number): string {
  if (target <= 5) return '8';
  if (target === 6) return '>=8 <12';
  return target === 7 ? '>=8 <20' : `>=${target}`;
}

/** Returns the line for a command that names only goals or tasks of linters. */
export function javaLintLine(program: RegExp, start: string, command: string): string | undefined {
  const [first = '', ...words] = command.split(' ');
  const isLint = words.every((word) => word.startsWith('-') || JAVA_LINTER.test(word));
  const kept = words.filter((word) => /^(\w|-[DP].)/.test(word));
  return program.test(first) && isLint ? [start, ...kept].join(' ') : undefined;
}
