/** `make test-install`: installs WHOOSH with npm as a user does, and works with it. It needs the npm registry. */
import { reportResults, runTests } from '@whoosh/devkit/run-tests';

process.exit(reportResults([await runTests('install', {})]));
