import { GOFMT_CHECK } from '../lint-commands.ts';
import { type Ecosystem } from '../project.ts';
import { versionInRange } from '../tool-needs.ts';

export const go: Ecosystem = {
  reads: /^go\.(mod|work)$/,
  recognise(folder) {
    const evidence = folder.find('go.work', 'go.mod');
    if (evidence === undefined) return undefined;
    const lowest = /^go +(\d+\.\d+(?:\.\d+)?)/m.exec(folder.text(evidence))?.[1];
    const packages = evidence === 'go.work' ? "$(go list -m -f '{{.Path}}/...')" : './...';
    const isVendored = folder.has('vendor/modules.txt');
    return {
      name: 'Go',
      evidence,
      tools: [versionInRange('go', lowest && `>=${lowest}`, folder.pathOf(evidence))],
      install: isVendored
        ? undefined
        : { steps: ['go mod download'], key: ['**/go.mod', '**/go.sum', 'go.work'] },
      ownSetup: /\bgo +(mod|get)\b/,
      extension: '.go',
      members: folder.has('go.work') ? ['**'] : [],
      checks: [{ name: 'go test', run: `go test ${packages}` }],
      lintLine: (command) => (/^go vet\b/.test(command) || GOFMT_CHECK.test(command) ? command : undefined),
      // Go makes its module cache read-only, and then the home folder cannot be deleted.
      env: { GOFLAGS: '-modcacherw' },
    };
  },
};
