import { type Program, versionInRange } from '../common/tool-needs.ts';
import { type Recogniser } from '../ecosystem.ts';

/** Without the variable, Go would download the version that go.mod names. */
export const GO: Program = {
  name: 'go',
  version: 'GOTOOLCHAIN=local go version',
  lineLength: 2,
  aliases: ['golang'],
  versionFiles: ['.go-version'],
};

/** `test -z "$(gofmt -l .)"` is the only way to make gofmt fail. */
export const GOFMT_CHECK = /^test -z "\$\(gofmt( -s)? -l( -s)? \.\)"$/;

export const goRecogniser: Recogniser = {
  marker: /^go\.(mod|work)$/,
  reads: /^go\.(mod|work)$/,
  recognise(folder) {
    const evidence = folder.find('go.work', 'go.mod');
    if (evidence === undefined) return undefined;
    const lowest = /^go +(\d+\.\d+(?:\.\d+)?)/m.exec(folder.text(evidence))?.[1];
    const packages = evidence === 'go.work' ? "$(go list -m -f '{{.Path}}/...')" : './...';
    const isVendored = folder.has('vendor/modules.txt');
    const need = versionInRange(GO, lowest && `>=${lowest}`, folder.pathOf(evidence));
    return {
      evidence,
      // Go fetches a newer patch version itself.
      tools: [{ ...need, spec: need.spec.replace(/(\d+\.\d+)\.\d+$/, '$1') }],
      install: isVendored
        ? undefined
        : { steps: ['go mod download'], key: ['**/go.mod', '**/go.sum', 'go.work'] },
      ownSetup: /\bgo +(mod|get)\b/,
      extension: '.go',
      members: usedModules(folder.text('go.work')),
      ...(evidence === 'go.work' && { leaveWorkspace: 'export GOWORK=off' }),
      checks: [{ name: 'go test', run: `go test ${packages}` }],
      lintLine: (command) => (/^go vet\b/.test(command) || GOFMT_CHECK.test(command) ? command : undefined),
      // Go makes its module cache read-only, and then the home folder cannot be deleted.
      env: { GOFLAGS: '-modcacherw' },
    };
  },
};

/** Reads `use ./api`, and the same in parentheses with one folder on each line. */
function usedModules(work: string): string[] {
  const uses = work.replaceAll(/\/\/.*/g, '').matchAll(/^[ \t]*use\b[ \t]*(\([^)]*|.*)/gm);
  return [...uses].flatMap(([, folders = '']) => folders.match(/[^\s("`]+/g) ?? []);
}
