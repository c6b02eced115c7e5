/** `make test-act`: where act passes, `whoosh prove` must pass, and where act fails, it must not. The recipe for Actions must work too. */
import { ensurePackage } from '../conda-programs.ts';
import { ACT_VERSION } from './act.ts';
import { CASES } from './cases.ts';
import { compare, type Comparison } from './compare.ts';
import { tryRecipe } from './recipe.ts';

const TRIALS: Readonly<Record<string, () => Comparison[] | Promise<Comparison[]>>> = {
  ...Object.fromEntries(Object.entries(CASES).map(([name, given]) => [name, () => compare(given)])),
  recipe: tryRecipe,
};
const names = process.env['ONLY']?.match(/[^,\s]+/g) ?? Object.keys(TRIALS);
const unknown = names.filter((name) => !Object.hasOwn(TRIALS, name));
if (unknown.length > 0) {
  console.error(`Unknown: ${unknown.join(', ')}. The cases are: ${Object.keys(TRIALS).join(', ')}.`);
  process.exit(2);
}

await ensurePackage('act', ACT_VERSION);
const chosen = Object.entries(TRIALS).filter(([name]) => names.includes(name));
let agreed = 0;
for (const [name, trial] of chosen) {
  const comparisons = await trial();
  const wrong = comparisons.filter(({ isRight }) => !isRight);
  console.log(
    `${wrong.length === 0 ? 'ok  ' : 'FAIL'} ${name.padEnd(20)} ${comparisons.map(({ summary }) => summary).join('; ')}`,
  );
  for (const { output } of wrong) console.log(output.replaceAll(/^/gm, '    '));
  if (wrong.length === 0) agreed += 1;
}
console.log(`${agreed} of ${chosen.length} workflows agree with act ${ACT_VERSION}.`);
process.exit(agreed === chosen.length ? 0 : 1);
