import { testNamePattern } from '../common/patterns.ts';
import { keepLines } from '../common/settings.ts';
import { GOOGLE_STORAGE } from '../common/storage-hosts.ts';
import { type BuildCacheFacts, type Ecosystem, type VariableContext, type Variables } from '../ecosystem.ts';
import { GO, GOFMT_CHECK, goRecogniser } from './recognise.ts';
import { workflow } from './workflow.ts';

const BUILD_CACHE = '.cache/go-build';

/** Go knows its sources by their contents. */
const buildCache: BuildCacheFacts = {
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

/** The defaults of Go. An empty value would count as none. */
const CGO_FLAGS = { CFLAGS: '-O2 -g', CXXFLAGS: '-O2 -g', LDFLAGS: '-O2 -g', CPPFLAGS: ' ' };

const keep = keepLines(/^GO(?:PROXY|SUMDB|NOSUMDB|NOPROXY|PRIVATE|TOOLCHAIN)=/);

export const go: Ecosystem = {
  name: 'Go',
  workflow,
  recogniser: goRecogniser,
  programs: [GO],
  source: { ending: /\.go$/, isCompiled: true },
  files: {
    settings: ['magefile.go'],
    manifests: ['go.mod'],
    locks: ['go.sum', 'go.work.sum'],
    collected: testNamePattern('go'),
    dependencies: /go\.mod/,
    rewritten: ['go.mod'],
    generated: ['*.pb.go'],
    cacheFolders: ['go'],
  },
  commands: {
    linter: /golangci-lint|go vet|staticcheck/,
    formatCheck: /\b(gofmt|goimports|gofumpt)( -s)? -[ld]\b/,
    plain: GOFMT_CHECK,
    changing: /^(gofmt|goimports|gofumpt)\b.* -w\b|^go fmt\b/,
    lintNames: ['vet'],
    lintActions: ['staticcheck'],
  },
  machine: {
    variables: ['GOTOOLCHAIN', 'GOPROXY', 'GOSUMDB', 'GONOSUMDB', 'GONOPROXY', 'GOPRIVATE'],
    toolchains: ['GOENV_ROOT', 'GOROOT'],
    foldersInHome: { GOENV_ROOT: '.goenv' },
    settings: ['.config/go/env', 'Library/Application Support/go/env'].map((path) => ({ path, keep })),
    mainProgram: 'go',
    installationSigns: ['pkg/tool'],
  },
  home: {
    folders: { GOPATH: 'go', GOBIN: 'go/bin', GOCACHE: BUILD_CACHE },
    path: ['go/bin'],
    installed: ['go/bin'],
    readOnly: ['go'],
    derive: goVariables,
    // Go then fetches the version that go.mod needs. conda-forge lacks many patch versions.
    notActivated: ['GOTOOLCHAIN'],
    // The GOROOT of the machine belongs to another Go. For cgo, the Go of conda-forge expects a compiler that it does not bring.
    activate: (has) => (has('bin/go') ? { GOROOT: '', CC: 'cc', CXX: 'c++' } : {}),
  },
  buildCaches: [buildCache],
  output: { wrongVersion: /requires go >= / },
  // The proxy redirects the downloads of large modules and of toolchains.
  network: { registries: ['proxy.golang.org', 'sum.golang.org'], storage: [GOOGLE_STORAGE] },
};

function goVariables({ home, fixedHome, variables, activated, locate }: VariableContext): Variables {
  const derived: Record<string, string> = {};
  // Go compiles a package again when it is in another folder.
  if (variables['GOPATH'] === `${home}/go` && fixedHome !== home)
    derived['GOMODCACHE'] = variables['GOMODCACHE'] ?? `${fixedHome}/go/pkg/mod`;
  // With these tags, `net` and `os/user` are pure Go. So only real cgo and the race detector install the compiler.
  if (locate('go') !== undefined && locate('cc') === undefined)
    derived['GOFLAGS'] = `-tags=netgo,osusergo ${variables['GOFLAGS'] ?? ''}`.trimEnd();
  // The Go of conda-forge falls back on LDFLAGS and the like, in which many Makefiles keep the options of Go's own linker.
  for (const [name, usual] of 'GOROOT' in activated ? Object.entries(CGO_FLAGS) : [])
    derived[`CGO_${name}`] = variables[`CGO_${name}`] ?? activated[name] ?? usual;
  return derived;
}
