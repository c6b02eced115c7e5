import semver from 'semver';

/** A program that a project needs. Only digits of the repository's files reach `spec` and `probe`. */
export interface ToolNeed {
  /** A package of conda-forge. */
  readonly spec: string;
  readonly probe: string;
  /** What the probe accepts, such as `python>=3.9`, when that is more than `spec`. */
  readonly accepts?: string;
  /** With this variable, the program is installed apart from the others, and the variable names its folder. */
  readonly homeVariable?: string;
  /** Why this version, as Markdown. */
  readonly reason?: string | undefined;
  /** The file that asks for it. */
  readonly file?: string;
}

export interface Program {
  /** The name of its package at conda-forge. */
  readonly name: string;
  /** Other common names, such as `golang`. */
  readonly aliases?: readonly string[];
  /** The files that pin its version, such as `.nvmrc`. The first one counts. */
  readonly versionFiles?: readonly string[];
  /** Reads such a file when it is TOML or JSON. Otherwise its first word is the version. */
  readonly readVersion?: (data: unknown) => string | undefined;
  /** Translates a pinned version that is no plain number, such as `lts/iron`. `today` is a date such as 2027-01-31. */
  readonly resolvePin?: (version: string, file: string, today: string) => ToolNeed | undefined;
  /** The guessed install fetches the pinned version itself. */
  readonly isFetchedByInstall?: boolean;
  /** Further packages that its usual commands need. */
  readonly companions?: readonly ToolNeed[];
  /** Prints the version before any other number. */
  readonly version: string;
  /** How many numbers of a version name a release line: 1 for Node.js 22, 2 for Python 3.12. */
  readonly lineLength: 1 | 2;
  /** The release lines to install when a project accepts several, best first. Without them it gets the newest. */
  readonly preferred?: readonly string[];
}

const RANGE_CHARACTERS_MAX = 200;

export function anyVersion(program: Program): ToolNeed {
  const { name, version, preferred } = program;
  return { spec: preferred === undefined ? name : `${name}=${preferred[0]}`, probe: version, accepts: name };
}

/**
 * The release line of one version: conda-forge lacks many patch versions. Returns undefined when the text has no number.
 *
 * @param file the file that names the version
 */
export function pinnedVersion(program: Program, version: string, file: string): ToolNeed | undefined {
  const { name, lineLength } = program;
  const numbers = /\d{1,6}(\.\d{1,6}){0,2}/.exec(version)?.[0];
  if (numbers === undefined) return undefined;
  const line = numbers.split('.').slice(0, lineLength).map(Number).join('.');
  return {
    spec: `${name}=${line}`,
    probe: probeOf(program, new semver.Range(line)),
    reason: `\`${file}\` names ${numbers}`,
    file,
  };
}

/**
 * The machine's program fits when its version is in the range. Otherwise the first preferred release line in the range is installed, or the
 * newest version of a program without such lines, or else the lowest line.
 *
 * @param range in the syntax of npm. Any version fits when it is missing or invalid
 */
export function versionInRange(program: Program, range: string | undefined, file: string): ToolNeed {
  if (range === undefined || range.length > RANGE_CHARACTERS_MAX || semver.validRange(range) === null) {
    return anyVersion(program);
  }
  const parsed = new semver.Range(range);
  const lowest = semver.minVersion(parsed);
  if (lowest === null || parsed.range === '') return anyVersion(program);
  const { name, lineLength, preferred } = program;
  const lowestLine = [lowest.major, lowest.minor].slice(0, lineLength).join('.');
  const newestOf = (line: string): string => `${line}.999.999`.split('.').slice(0, 3).join('.');
  const spec =
    preferred === undefined && parsed.test('999.0.0')
      ? `${name}>=${shortVersion(lowest)}`
      : `${name}=${preferred?.find((line) => parsed.test(newestOf(line))) ?? lowestLine}`;
  const ranges = parsed.set.map((all) =>
    all.map((it) => `${it.operator || '='}${shortVersion(it.semver)}`).join(' '),
  );
  return {
    spec,
    accepts: `${name}${ranges.join(' or ')}`,
    probe: probeOf(program, parsed),
    reason: `to fit \`${file}\``,
    file,
  };
}

/** Returns a shell line that prints only the number, such as `3.11.7`, and fails without the program. */
export function printVersion({ version }: Program): string {
  return `${version} | grep -Eo '[0-9][0-9.]*' | head -1 | grep .`;
}

/** The probe succeeds when the lower bound, the version and the upper bound are in order. */
function probeOf(program: Program, range: semver.Range): string {
  const version = `${printVersion(program)} || echo 0`;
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
