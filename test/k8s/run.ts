/** `make test-k8s`: applies deploy/k8s to a real API server. If its programs cannot be installed, the exit code is 69. */
import { reportResults, runTests } from '@whoosh/devkit/run-tests';
import { SourceUnavailable } from '@whoosh/servers';
import { installPrograms } from './programs.ts';

/** Tells a script that nothing was tested. */
const PROGRAM_MISSING = 69;

try {
  await installPrograms();
} catch (cause) {
  if (!(cause instanceof SourceUnavailable)) throw cause;
  console.error(`NOT TESTED: deploy/k8s, because Kubernetes was not installed: ${cause.message}`);
  process.exit(PROGRAM_MISSING);
}
process.exit(reportResults([await runTests('k8s')]));
