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
