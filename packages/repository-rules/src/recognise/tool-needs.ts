import semver from 'semver';

/** A program that a project needs. Only digits of the repository's files reach `spec` and `probe`. */
export interface ToolNeed {
  /** A package of conda-forge. */
  readonly spec: string;
  readonly probe: string;
  /** As in `Tool`. */
  readonly homeVariable?: string;
  /** Why this version, as Markdown. */
  readonly reason?: string | undefined;
}

interface Program {
  /** Prints the version before any other number. */
  readonly version: string;
  /** How many numbers of a version name a release line: 1 for Node.js 22, 2 for Python 3.12. */
  readonly lineLength: 1 | 2;
  /** The release lines to install when a project accepts several, best first. Without them it gets the newest. */
  readonly preferred?: readonly string[];
}

/** By the name of the package at conda-forge. */
const PROGRAMS = {
  nodejs: { version: 'node --version', lineLength: 1, preferred: ['22', '24', '20', '26', '18', '16'] },
  python: {
    // Debian's Python cannot create a virtual environment without a further package.
    version: "python3 -c 'import ensurepip, sys; print(sys.version)'",
    lineLength: 2,
    preferred: ['3.12', '3.13', '3.11', '3.14', '3.10', '3.9', '3.8'],
  },
  // Without the variable, Go would download the version that go.mod names.
  go: { version: 'GOTOOLCHAIN=local go version', lineLength: 2 },
  rust: { version: 'RUSTUP_AUTO_INSTALL=0 rustc --version', lineLength: 2 },
  openjdk: {
    version: "javac -version 2>&1 | sed -n 's/^javac \\(1\\.\\)\\{0,1\\}//p'",
    lineLength: 1,
    preferred: ['17', '21', '25', '11', '8'],
  },
  maven: { version: 'mvn --version', lineLength: 1 },
  gradle: { version: "gradle --version | grep '^Gradle'", lineLength: 1 },
  poetry: { version: 'poetry --version', lineLength: 1 },
  pnpm: { version: 'pnpm --version', lineLength: 1 },
  yarn: { version: 'yarn --version', lineLength: 1 },
  uv: { version: 'uv --version', lineLength: 2 },
  cmake: { version: 'cmake --version', lineLength: 2 },
  make: { version: 'make --version', lineLength: 1 },
  'c-compiler': { version: 'cc --version', lineLength: 1 },
  'cxx-compiler': { version: 'c++ --version', lineLength: 1 },
  ruby: { version: 'ruby --version', lineLength: 2 },
  php: { version: 'php --version', lineLength: 2 },
  deno: { version: 'deno --version', lineLength: 1 },
  bun: { version: 'bun --version', lineLength: 1 },
  terraform: { version: 'terraform version', lineLength: 1 },
  shellcheck: { version: 'shellcheck --version', lineLength: 2 },
  jq: { version: 'jq --version', lineLength: 1 },
} as const satisfies Record<string, Program>;
export type ProgramName = keyof typeof PROGRAMS;

const RANGE_CHARACTERS_MAX = 200;

export function isProgram(name: string): name is ProgramName {
  return Object.hasOwn(PROGRAMS, name);
}

export function anyVersion(name: ProgramName): ToolNeed {
  const { version, preferred }: Program = PROGRAMS[name];
  return { spec: preferred === undefined ? name : `${name}=${preferred[0]}`, probe: version };
}

/**
 * The release line of one version: conda-forge lacks many patch versions. Returns undefined when the text has no number.
 *
 * @param file the file that names the version
 */
export function pinnedVersion(name: ProgramName, version: string, file: string): ToolNeed | undefined {
  const { lineLength }: Program = PROGRAMS[name];
  const numbers = /\d{1,6}(\.\d{1,6}){0,2}/.exec(version)?.[0];
  if (numbers === undefined) return undefined;
  const line = numbers.split('.').slice(0, lineLength).map(Number).join('.');
  return {
    spec: `${name}=${line}`,
    probe: probeOf(name, new semver.Range(line)),
    reason: `\`${file}\` names ${numbers}`,
  };
}

/** @param range in the syntax of npm. Any version fits when it is missing or invalid */
export function versionInRange(name: ProgramName, range: string | undefined, file: string): ToolNeed {
  if (range === undefined || range.length > RANGE_CHARACTERS_MAX || semver.validRange(range) === null) {
    return anyVersion(name);
  }
  const parsed = new semver.Range(range);
  const lowest = semver.minVersion(parsed);
  if (lowest === null || parsed.range === '') return anyVersion(name);
  const { lineLength, preferred }: Program = PROGRAMS[name];
  const lowestLine = [lowest.major, lowest.minor].slice(0, lineLength).join('.');
  const newestOf = (line: string): string => `${line}.999.999`.split('.').slice(0, 3).join('.');
  const spec =
    preferred === undefined && parsed.test('999.0.0')
      ? `${name}>=${shortVersion(lowest)}`
      : `${name}=${preferred?.find((line) => parsed.test(newestOf(line))) ?? lowestLine}`;
  return { spec, probe: probeOf(name, parsed), reason: `to fit \`${file}\`` };
}

/** The probe succeeds when the lower bound, the version and the upper bound are in order. */
function probeOf(name: ProgramName, range: semver.Range): string {
  const version = `${PROGRAMS[name].version} | grep -Eo '[0-9][0-9.]*' | head -1 | grep . || echo 0`;
  return range.set
    .map((comparators) => {
      const bounds = (operators: RegExp): semver.Comparator[] =>
        comparators
          .filter(({ operator, value }) => value !== '' && operators.test(operator))
          .toSorted((a, b) => a.semver.compare(b.semver));
      const [lower, upper] = [bounds(/^(>=?|)$/).at(-1), bounds(/^(<=?|)$/).at(0)];
      const lines = [`echo ${lower === undefined ? '0.0.1' : shortVersion(lower.semver)}`, version];
      // For `sort`, 23.0.0 comes after 23, so the short form excludes the bound.
      if (upper?.operator === '<') lines.push(`echo ${shortVersion(upper.semver)}`);
      else if (upper !== undefined)
        lines.push(`echo ${upper.semver.major}.${upper.semver.minor}.${upper.semver.patch}`);
      return `{ ${lines.join('; ')}; } | sort -cV`;
    })
    .join(' || ');
}

function shortVersion({ major, minor, patch }: semver.SemVer): string {
  return `${major}.${minor}.${patch}`.replace(/(\.0)+$/, '');
}
