import { ALL_SAMPLES } from './samples.ts';

type Files = Readonly<Record<string, string>>;

export interface BuildCase {
  readonly name: string;
  /** The check passes with these files. */
  readonly files: Files;
  /** Takes the fix back, and keeps the size of its file. */
  readonly broken: Files;
  readonly check: string;
  /** The check prints this when it builds or fetches something that the fix does not touch. */
  readonly coldOutput: RegExp;
  readonly replayedOutput?: RegExp;
  readonly failure: RegExp;
}

function fromSample(folder: string, more: Files = {}) {
  const { base, test, fix, testName } = ALL_SAMPLES.find((sample) => sample.folder === folder)!;
  return {
    files: { ...base, ...test, ...fix, ...more },
    broken: Object.fromEntries(Object.keys(fix).map((path) => [path, base[path]!])),
    failure: new RegExp(testName),
  };
}

export const BUILD_CASES: readonly BuildCase[] = [
  {
    name: 'Cargo',
    // This test program has the name of a dependency.
    ...fromSample('ecosystems/cargo', { 'tests/itoa.rs': '#[test]\nfn starts() {}\n' }),
    check: 'cargo test',
    coldOutput: /Compiling itoa/,
  },
  {
    name: 'Go',
    ...fromSample('ecosystems/go', {
      'go.mod': 'module cart\n\ngo 1.21\n\nrequire github.com/google/uuid v1.6.0\n',
      'steady/steady.go': 'package steady\n\nimport _ "github.com/google/uuid"\n',
    }),
    check: 'go build -mod=mod -v ./steady && go test ./...',
    coldOutput: /^(?:github.com\/google\/uuid|cart\/steady)$/m,
    replayedOutput: /\(cached\)/,
  },
  {
    name: 'Maven',
    ...fromSample('ecosystems/maven'),
    // The first command fails if the jar of an earlier run is there.
    check: 'test ! -e ~/.m2/repository/shop/cart && mvn --batch-mode install',
    coldOutput: /Downloaded from .*surefire-junit/,
  },
  {
    name: 'Gradle',
    ...fromSample('ecosystems/gradle', {
      'settings.gradle': `include 'steady'\n`,
      'steady/build.gradle': `plugins { id 'java' }\n`,
      'steady/src/main/java/Steady.java': 'class Steady {}\n',
    }),
    check: 'gradle --no-daemon --console=plain :steady:classes test',
    coldOutput: /^> Task :steady:compileJava$/m,
    replayedOutput: /> Task :test (?:FROM-CACHE|UP-TO-DATE)/,
  },
];
