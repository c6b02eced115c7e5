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
  readonly goesByTimes?: boolean;
}

function fromSample(folder: string, more: Files = {}) {
  const { base, test, fix, testName } = ALL_SAMPLES.find((sample) => sample.folder === folder)!;
  return {
    files: { ...base, ...test, ...fix, ...more },
    broken: Object.fromEntries(Object.keys(fix).map((path) => [path, base[path]!])),
    failure: new RegExp(testName),
  };
}

const packageJson = (devDependencies: Files, more = {}) =>
  JSON.stringify({ name: 'cart', devDependencies, ...more });
/** A plugin of Babel that says when it gets the file which never changes. */
const BABEL = {
  'babel.config.js': `module.exports = { plugins: [() => ({ pre(file) { if (/steady/.test(file.opts.filename)) require('fs').writeSync(1, 'transforms steady\\n'); } })] };\n`,
  'steady.js': 'module.exports = 3;\n',
  'twice.js': 'module.exports = (n) => n * 2;\n',
};
const BROKEN_SCRIPT = { 'twice.js': 'module.exports = (n) => n + 2;\n' };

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
    coldOutput: /Downloaded from .*surefire-junit4/,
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
  {
    name: 'Jest',
    files: {
      ...BABEL,
      'package.json': packageJson({ jest: '29.7.0' }),
      'twice.test.js': `test('doubles three', () => expect(require('./twice')(require('./steady'))).toBe(6));\n`,
    },
    broken: BROKEN_SCRIPT,
    check: 'npx jest',
    coldOutput: /transforms steady/,
    failure: /doubles three/,
    goesByTimes: true,
  },
  {
    name: 'webpack with Babel',
    files: {
      ...BABEL,
      'package.json': packageJson({
        webpack: '5.99.9',
        'webpack-cli': '6.0.1',
        'babel-loader': '10.0.0',
        '@babel/core': '7.27.4',
      }),
      'webpack.config.js': `module.exports = { mode: 'none', target: 'node', entry: './main.js', cache: { type: 'filesystem' },
  module: { rules: [{ test: /\\.js$/, loader: 'babel-loader', options: { cacheDirectory: true } }] } };\n`,
      'main.js': `require('assert').equal(require('./twice')(require('./steady')), 6);\n`,
    },
    broken: BROKEN_SCRIPT,
    check: 'npx webpack && node dist/main.js',
    coldOutput: /transforms steady/,
    failure: /5 == 6/,
    goesByTimes: true,
  },
  {
    name: 'tsc',
    files: {
      'package.json': packageJson({ typescript: '5.8.3' }),
      'tsconfig.json':
        '{ "compilerOptions": { "incremental": true, "noEmit": true, "types": [], "lib": ["es5"] } }',
      'twice.ts': 'export const twice: number = 2;\n',
    },
    broken: { 'twice.ts': 'export const twice: string = 2;\n' },
    check: 'npx tsc --build --verbose',
    coldOutput: /tsbuildinfo' does not exist/,
    failure: /TS2322/,
    goesByTimes: true,
  },
];
