/**
 * Prints for `.ci/run` each further part with the number of changed files that can affect it. With paths as arguments, it tells a person
 * which test files and parts a change of these can affect.
 */
import { repositoryRoot } from '@whoosh/servers/paths';
import {
  findBaseOfCi,
  listChangedFiles,
  listTestFiles,
  openSelector,
  startsOf,
} from './selection/checkout.ts';
import { listParts } from './selection/parts.ts';

const given = process.argv.slice(2);
const base = given.length > 0 ? undefined : findBaseOfCi(repositoryRoot, process.env);
if (given.length === 0 && base === undefined) {
  console.error(
    'This clone has neither the target of a pull request nor the newest release to compare with.',
  );
  process.exit(1);
}
const changed = base === undefined ? given : listChangedFiles(repositoryRoot, base);
const selection = openSelector(repositoryRoot, changed)(changed);
const parts = [...(await listParts(repositoryRoot))].map(([name, files]) => ({
  name,
  count: selection.causes(files).length,
}));
if (base === undefined) {
  const tests = (await listTestFiles(repositoryRoot, undefined)).filter(
    (test) => test.project !== 'tidy' && selection.causes(startsOf(test)).length > 0,
  );
  const names = parts.flatMap(({ name, count }) => (count > 0 ? name : []));
  for (const { path } of tests) console.log(path);
  console.log(`Affected test files: ${tests.length}, besides the tidy tests, which always run.`);
  console.log(`Affected parts of CI: ${['test', ...names].join(', ')}`);
} else {
  console.log(`base ${base.slice(0, 8)}`);
  for (const { name, count } of parts) console.log(`${name} ${count}`);
}
