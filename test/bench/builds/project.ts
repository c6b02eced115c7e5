/** A small generated project with two bugs: the constants `FEE1` and `FEE2` are 0, and must be 5. */
export interface Project {
  /** A few words for the table, such as "Go service". */
  readonly title: string;
  /** One sentence for the method. */
  readonly description: string;
  readonly files: Readonly<Record<string, string>>;
  /** Runs before the first commit. It writes the lock file, and installs what the runs by hand need. */
  readonly prepare?: string;
  /** The file with the two constants. */
  readonly source: string;
  /** The test that shows this bug. */
  test(fee: number): { readonly path: string; readonly text: string };
  /** Needed after each change of the source, where the test command does not build by itself. */
  readonly build?: string;
  readonly suite: string;
  /** The command that runs only the test of this bug. */
  only(fee: number): string;
}

/** The programs that `prepare` installs are here, relative to the clone. Git ignores the folder. */
export const TOOLS = '.git/tools';

export function setFee({ source }: Project, fee: number, value: number): string {
  return `sed -i -E 's/(FEE${fee}[^=]*= )[0-9]/\\1${value}/' ${source}`;
}

/** What an agent does: it fixes the bug, adds a test, and runs the tests once. */
export function fixScript(project: Project, fee: number): string {
  const { path, text } = project.test(fee);
  const write = `cat > ${path} <<'END'\n${text}END`;
  return [setFee(project, fee, 5), write, project.build ?? '', project.suite].join('\n');
}
