import { type Collector, type FileCoverage, type Measurement, withoutMisses } from '../collector.ts';
import { readProfile } from './profile.ts';
import { goWrapper } from './wrapper.ts';

/** Example: `cd api && go test -race -coverprofile=c.out ./...`. */
const ONLY_TESTS = /^(?:cd \S+ && )?(?:go test|gotestsum) [^|&;>\n]*$/;
/** Finds a test that starts `go`, a path or a computed name. `exec.Command("git")` runs no code of the repository. */
const STARTS_PROGRAM = String.raw`exec\.Command(\(|Context\([^,]*, )("go"|"\.|[^"]|$)|gexec\.Build|icmd\.Run`;
const TEST_CODE = ['*test*.go', '*e2e*.go'];

export const go: Collector = {
  name: 'go',
  // Only a variant of the standard library that the checks have built is of use.
  fillLine: `test -d "$GOCACHE" && for flag in -race=false -race; do test "$(go list $flag -f '{{.Stale}}' testing)" = false && go build $flag runtime/coverage; done`,
  measures: /\.go$/,
  inputs: (tracked) => ({ checkout: tracked.filter((path) => /(?:^|\/)go\.mod$/.test(path)) }),
  prepare(measurement) {
    const { folder, sources, line, laterLines, variables, hasProgram } = measurement;
    const names = findImportPaths(measurement);
    const packages = [...new Set(names.values().map(folderOf))];
    const isUnread = [line, ...laterLines].every((each) => ONLY_TESTS.test(each.trim()));
    return {
      files:
        hasProgram('go') && packages.length > 0 ? { 'bin/go': goWrapper(folder, packages, isUnread) } : {},
      variables: { PATH: `${folder}/bin:${variables['PATH']}` },
      cleanOutput: (output) => cleanOutput(output, packages),
      *read(data) {
        const found = new Map<string, FileCoverage>();
        const records = [...new Set(data.values().flatMap((text) => text.split('\n')))];
        if (!records.some((record) => record.startsWith('mode: '))) return found;
        const isBlind = data.has('blind') || (yield ['-E', STARTS_PROGRAM, '--', ...TEST_CODE]);
        for (const [path, name] of names) {
          const lines = readProfile(records, name, sources.get(path) ?? '');
          if (lines === undefined) continue;
          const own = path.replace(/[^/]*$/, '*');
          const importers = ['-F', `"${folderOf(name)}"`, '--', '*.go', `:(exclude,glob)${own}`];
          const isPartial = isBlind || (data.has('narrow') && (yield importers));
          // A profile has no constants, so it cannot show that nothing loads them.
          const isLoaded =
            lines.run.length > 0 ||
            (yield ['-F', 'package', '--', `:(glob)${own}_test.go`]) ||
            (yield importers);
          const seen = isLoaded ? lines : 'unloaded';
          found.set(path, isPartial ? withoutMisses(seen) : seen);
        }
        return found;
      },
    };
  },
};

/** A profile names a file by its module and its path in there. */
function findImportPaths({ sources, inputs: { checkout: manifests } }: Measurement): Map<string, string> {
  const names = new Map<string, string>();
  for (const [manifest, text] of [...manifests].toSorted(([one], [other]) => one.length - other.length)) {
    const root = manifest.slice(0, -'go.mod'.length);
    const module = /^\s*module\s+"?([^\s"]+)/m.exec(text)?.[1];
    for (const path of sources.keys())
      if (module && path.startsWith(root)) names.set(path, `${module}/${path.slice(root.length)}`);
  }
  return names;
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

function cleanOutput(output: string, packages: readonly string[]): string {
  const share = String.raw`coverage: (?:[\d.]+% of statements in ${RegExp.escape(packages.join(', '))}|\[no statements\])`;
  return output
    .replaceAll(/^warning: no packages being tested depend on matches for pattern .*\n/gm, '')
    .replaceAll(/^\t(\S+)\t+coverage: 0\.0% of statements$/gm, '?   \t$1\t[no test files]')
    .replaceAll(new RegExp(`^${share}\n|\t${share}`, 'gm'), '');
}
