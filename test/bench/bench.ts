/** `make bench`: measures every row and its baseline in the same run. `ROW=M1,M9` measures some. */
import { findFaults, judge } from './report/judge.ts';
import { ROWS } from './rows.ts';
import { stopSharedSystems } from './systems/shared-systems.ts';

const wanted = (process.env['ROW'] ?? '').split(/[\s,]+/).filter(Boolean);
let isFailed = false;
for (const row of ROWS.filter(({ name }) => wanted.length === 0 || wanted.includes(name))) {
  const measured = await row.measure();
  const [lines, faults] = [measured.lines.map(judge), findFaults(measured)];
  isFailed ||= faults.length > 0;
  console.table(lines);
  const met = faults.length === 0 && lines.every((line) => line.met !== false);
  const aim = lines.map((line) => line.aim).join('; ');
  console.log(
    JSON.stringify({
      row: row.name,
      figures: measured.figures,
      baseline: measured.baseline,
      aim,
      met,
      faults,
    }),
  );
}
await stopSharedSystems();
process.exit(isFailed ? 1 : 0);
