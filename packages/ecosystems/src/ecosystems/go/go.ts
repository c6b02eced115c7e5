import { testNamePattern } from '../common/patterns.ts';
import { keepLines } from '../common/settings.ts';
import { GOOGLE_STORAGE } from '../common/storage-hosts.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { BUILD_CACHE, buildCache } from './build-cache.ts';
import { GO, GOFMT_CHECK, goRecogniser } from './recognise.ts';
import { goVariables } from './variables.ts';
import { workflow } from './workflow.ts';

const keep = keepLines(/^GO(?:PROXY|SUMDB|NOSUMDB|NOPROXY|PRIVATE|TOOLCHAIN)=/);

export const go: Ecosystem = {
  name: 'Go',
  workflow,
  recogniser: goRecogniser,
  programs: [GO],
  source: { ending: /\.go$/, isCompiled: true },
  files: {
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
