/** `make test-act`: where act passes, `whoosh prove` must pass, and where act fails, it must not. */
import { ensurePackage } from '../conda-programs.ts';
import { CASES } from './cases.ts';
import { ACT_VERSION, compare } from './compare.ts';

const names = process.env['ONLY']?.match(/[^,\s]+/g) ?? Object.keys(CASES);
const unknown = names.filter((name) => !Object.hasOwn(CASES, name));
if (unknown.length > 0) {
  console.error(`Unknown: ${unknown.join(', ')}. The cases are: ${Object.keys(CASES).join(', ')}.`);
  process.exit(2);
}

await ensurePackage('act', ACT_VERSION);
const chosen = Object.entries(CASES).filter(([name]) => names.includes(name));
let agreed = 0;
for (const [name, given] of chosen) {
  const comparisons = compare(given);
  const wrong = comparisons.filter(({ isRight }) => !isRight);
  console.log(
    `${wrong.length === 0 ? 'ok  ' : 'FAIL'} ${name.padEnd(20)} ${comparisons.map(({ summary }) => summary).join('; ')}`,
  );
  for (const { output } of wrong) console.log(output.replaceAll(/^/gm, '    '));
  if (wrong.length === 0) agreed += 1;
}
console.log(`${agreed} of ${chosen.length} workflows agree with act ${ACT_VERSION}.`);
process.exit(agreed === chosen.length ? 0 : 1);
