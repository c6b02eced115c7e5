import { type BuildCacheFacts } from '../ecosystem.ts';

export const BUILD_CACHE = '.cache/go-build';

/** Go knows its sources by their contents. */
export const buildCache: BuildCacheFacts = {
  markers: ['go.mod'],
  extension: '.go',
  side: 'home',
  paths: [BUILD_CACHE],
  // Go does not look at what cgo includes from other folders.
  inputs: /\.(?:[ch](?:c|h|pp|xx)?|in[cl]|[it]pp|tcc|def|a|so)$/,
  prune: [
    `cd ${BUILD_CACHE}`,
    // The inputs that a fuzzer has found would be further tests.
    'rm -rf fuzz',
    // Only the index of a package's imports goes by sizes and times. Those of Go itself and of dependencies stay.
    'root=$(go env GOROOT 2>/dev/null || echo none)',
    `grep -ralm1 '^go index v' . | xargs grep -LaF -e /pkg/mod/ -e "$root/src/" -- | xargs rm -f`,
    // As after `go clean -testcache`, the results of tests before this time do not count.
    'echo "$(($(date +%s) + 1))000000000" > testexpire.txt',
  ].join(' && '),
  isSlow: true,
};
