import { type Runner } from '../runner.ts';
import { ABSENT_TEST, functionNames, joinWords } from '../words.ts';
import { readGo, withoutPassedGoTests } from './output.ts';

/** Go caches no linked test, so a run that only fills the cache gets an empty program in its place. Other programs are linked. */
const WITHOUT_LINKING = `#!/bin/sh
case "$1 $2 $3" in */link' -o '*.test) echo '#!/bin/sh' >"$3" && exec chmod +x "$3" ;; esac
exec "$@"
`;

export const goTest: Runner = {
  name: 'go-test',
  command: /go test/,
  settings: { detection: /\btesting\.Testing\(\)|Lookup\("test\./ },
  variables({ folder, only, titles, hidden, isRepeat }, present) {
    const functions = functionNames(titles);
    // Only `go test` obeys the flags with the prefix `test.`.
    return {
      GOFLAGS: joinWords(
        present['GOFLAGS'],
        '-test.v',
        isRepeat && '-count=1',
        functions && `-test.run=^(${functions.join('|')})$`,
        hidden.length > 0 && !/\s/.test(folder) && `-overlay=${folder}/go-overlay`,
        only.includes(ABSENT_TEST) && !/\s/.test(folder) && `-toolexec=${folder}/go-without-linking`,
      ),
      GOTESTSUM_JUNITFILE: present['GOTESTSUM_JUNITFILE'] ?? `${folder}/gotestsum.xml`,
    };
  },
  // Linking the tests of a package takes longer than most of them run. An overlay without a replacement deletes a file.
  files: ({ hidden }) => ({
    'go-overlay': JSON.stringify({ Replace: Object.fromEntries(hidden.map((path) => [path, ''])) }),
    'go-without-linking': WITHOUT_LINKING,
  }),
  hidesFiles: '_test.go',
  choice: { by: 'name', files: /\.go$/ },
  readers: [readGo],
  shorten: withoutPassedGoTests,
  names: { subtestSeparator: '/' },
  messages: {
    // Example: `    abs_test.go:7: got -1`.
    testError: /^ +\w+_test\.go:\d+: .*/,
    skippedTest: /--- SKIP: /,
  },
};
