/**
 * Prints each further part of CI with the number of changed files that can affect it. With paths as arguments, these count as changed,
 * and it also prints the test files that they can affect.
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
if (base === undefined) {
  for (const test of await listTestFiles(repositoryRoot, undefined))
    if (selection.causes(startsOf(test)).length > 0) console.log(test.path);
} else console.log(`base ${base.slice(0, 8)}`);
for (const [name, files] of await listParts(repositoryRoot))
  console.log(`${name} ${selection.causes(files).length}`);
