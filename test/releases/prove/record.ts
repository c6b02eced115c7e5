/** `node record.ts CHECKOUT` stores what the `whoosh prove` of an installed checkout prints as `fixtures/COMMIT.json`. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { CHANGES, FIXTURES, type Printed, proveChange } from './changes.ts';

const [given] = process.argv.slice(2);
if (given === undefined) throw new Error('Usage: node record.ts CHECKOUT');
const cwd = resolve(given);
const commit = execFileSync('git', ['rev-parse', '--short=8', 'HEAD'], { cwd, encoding: 'utf8' }).trim();
const printed: Record<string, Printed> = {};
for (const [name, change] of Object.entries(CHANGES)) printed[name] = await proveChange(cwd, change);
writeFileSync(join(FIXTURES, `${commit}.json`), `${JSON.stringify(printed, null, 2)}\n`, { flag: 'wx' });
