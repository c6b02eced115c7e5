import { setupAction, type WorkflowFacts } from '../common/workflow.ts';

export const workflow: WorkflowFacts = {
  extension: '.go',
  programs: /go|gotestsum|ginkgo/,
  actions: [setupAction(/\/setup-go(?:-faster)?@/, 'go', 'go-version')],
  image: { name: /^golang$/, program: 'go' },
  tests: /(?:go (?:tool |run \S*))?gotestsum\S*|ginkgo/,
  skipsTests: /^go test .*-(?:fuzz|bench|c)\b/,
  publishes: /goreleaser(?! (?:check|build)| .*--snapshot)|ko (?:publish|apply)/,
  translate(command) {
    if (command.startsWith('go mod download')) return { install: [command], installsProject: true };
    return /^go install .*@/.test(command) ? { install: [command] } : undefined;
  },
};
