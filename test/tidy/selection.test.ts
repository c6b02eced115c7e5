/** The selection of `make test-changed` and CI, on the files of this repository. */
import { openSelector, startsOf } from '@whoosh/devkit/selection';
import { expect, test } from 'vitest';
import { ROOT, trackedFiles } from './repository.ts';

const select = openSelector(ROOT);
const VERIFIER_PERCENT_MAX = 30;

function isChosen(changed: readonly string[]): (path: string) => boolean {
  const selection = select(changed);
  expect(selection.forAll).toEqual([]);
  return (path) =>
    selection.causes(startsOf({ path, project: path.includes('.int.') ? 'integration' : 'unit' })).length > 0;
}

// Each of these tests fails for a fault in its file.
test.each([
  ['migrations/093_add_takeovers.up.sql', 'packages/db/test/schema.int.test.ts'],
  ['migrations/001_init_schema.up.sql', 'services/council/test/turns.int.test.ts'],
  ['packages/db/testdata/rows-038.json', 'packages/db/test/migrations-with-data.int.test.ts'],
  [
    'services/composer/fixtures/issues-in-other-languages.json',
    'services/composer/src/domain/classify.test.ts',
  ],
  ['services/agent-host/prompts/reviewer.txt', 'services/agent-host/src/prompts/snapshots.test.ts'],
  ['packages/raft-ts/testdata/commit-never-ahead.txt', 'packages/raft-ts/test/interaction.test.ts'],
  [
    'packages/contracts/schemas/backbeat.barreport.v1.schema.json',
    'packages/contracts/test/generated.test.ts',
  ],
  [
    'packages/ecosystems/src/runners/ava/testdata/checks/ava.json',
    'packages/verifier/src/checks/domain/verdict.test.ts',
  ],
  ['deploy/stack.single.yml', 'packages/launcher/src/compose/write-project.test.ts'],
  ['deploy/k8s/nats-config.yaml', 'packages/contracts/test/generated.test.ts'],
  ['deploy/package-registries.txt', 'packages/ecosystems/src/ecosystems/queries/network.test.ts'],
  ['docs/reference/metrics.md', 'services/agent-sim/src/fleet-metrics.test.ts'],
  ['services/agent-sim/src/main.ts', 'services/agent-sim/test/process.int.test.ts'],
  ['packages/launcher/whoosh.mjs', 'packages/launcher/test/alone.test.ts'],
  ['packages/db/src/main.ts', 'packages/outbox/test/idempotent.int.test.ts'],
  ['packages/servers/test/programs/keep-postgres.ts', 'packages/servers/test/embedded-postgres.int.test.ts'],
  ['packages/launcher/src/commands/reset.ts', 'packages/launcher/test/up.int.test.ts'],
  ['packages/verifier/src/local/verify-checkout.ts', 'test/releases/prove/prove-json.int.test.ts'],
  ['packages/stdx/package.json', 'packages/cli/src/connection/connection.test.ts'],
  ['packages/stdx/src/data-folder.ts', 'packages/cli/src/connection/connection.test.ts'],
])('a change of %s runs %s', (file, failing) => {
  expect(isChosen([file])(failing)).toBe(true);
});

test('a change of the verifier runs few of the integration tests', () => {
  const files = trackedFiles();
  const tests = files.filter((file) => file.endsWith('.int.test.ts'));
  const chosen = tests.filter(
    isChosen(files.filter((file) => /^packages\/verifier\/src\/.*\.ts$/.test(file))),
  );
  expect(chosen).toContain('test/integration/prove.int.test.ts');
  expect((100 * chosen.length) / tests.length).toBeLessThan(VERIFIER_PERCENT_MAX);
});
