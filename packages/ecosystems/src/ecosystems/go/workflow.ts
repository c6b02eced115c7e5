import { setupAction, type WorkflowFacts } from '../common/workflow.ts';

/** These serve the same public modules as the default proxy. Any other proxy can have private ones, so it stays. */
const PUBLIC_PROXY = /GOPROXY=["']?(?:direct|https:\/\/goproxy\.(?:cn|io))(?![\w.-])/;

export const workflow: WorkflowFacts = {
  extension: '.go',
  programs: /go|gotestsum|ginkgo/,
  actions: [setupAction(/\/setup-go(?:-faster)?@/, 'go', 'go-version')],
  image: { name: /^golang$/, program: 'go' },
  tests: /(?:go (?:tool |run \S*))?gotestsum\S*|ginkgo/,
  skipsTests: /^go test (?:.* )?--?(?:test\.)?(?:fuzz|bench|list|c)\b/,
  publishes:
    /goreleaser(?! (?:check|build)| .*--snapshot)|ko (?:publish|apply|(?:build|resolve)(?!.* (?:-L|--local|--push=false)))/,
  machineVariable: new RegExp(`GO(?:PATH|(?:MOD)?CACHE|BIN|ROOT|LANGCI_LINT_CACHE)=/|${PUBLIC_PROXY.source}`),
  otherPlatform: /\bGOOS=(?!linux|js|wasip)\w|\bGOARCH=(?!amd64|wasm)\w/,
  audits: /(?:go (?:tool |run \S*))?govulncheck\S*/,
  translate(command) {
    if (/^go env -w \S+$/.test(command) && PUBLIC_PROXY.test(command)) return {};
    if (command.startsWith('go mod download')) return { install: [command], installsProject: true };
    return /^go install .*@/.test(command) ? { install: [command] } : undefined;
  },
};
