import type { upkeep } from '@whoosh/contracts';
import { table, type TableOptions } from './table.ts';

const minute = (time: string | null | undefined) => (time ? `${time.slice(0, 16).replace('T', ' ')}Z` : '-');
const dollars = (amount: number | null | undefined) => (amount == null ? '-' : `$${amount.toFixed(2)}`);

export function upkeepText(overview: upkeep.Overview, options: TableOptions): string {
  const { items, problems, budget, left_out: leftOut } = overview;
  if (!overview.is_allowed) return 'Upkeep is off. An operator turns it on with WHOOSH_UPKEEP=on.';
  const rows = items.map(({ repository, name, state, next_run_at: next, last_run: last }) => {
    const number = last?.pull_request ?? last?.issue;
    const result = last === null ? '' : `${number ? `#${number} ` : ''}${last.text}`;
    return [repository, name, state, minute(next), minute(last?.started_at), dollars(last?.cost_usd), result];
  });
  const heads = ['REPOSITORY', 'SOURCE', 'STATE', 'NEXT RUN', 'LAST RUN', 'COST', 'RESULT'];
  const notes = [
    ...(leftOut > 0 ? [`${leftOut} more are left out. Name a repository to see them.`] : []),
    ...items.flatMap(({ repository, name, reason, notices = [] }) =>
      [...(reason ? [reason] : []), ...notices].map((text) => `${repository} ${name}: ${text}`),
    ),
    ...problems.map(({ repository, text }) => `${repository}: ${text}`),
    ...(budget
      ? [
          `This month: ${dollars(budget.spent_usd)}${budget.limit_usd === null ? '' : ` of ${dollars(budget.limit_usd)}`}`,
        ]
      : []),
  ];
  const empty = 'No source is on. `upkeep` in .whoosh.yaml on the default branch turns one on.';
  return [rows.length === 0 ? empty : table(heads, rows, options), notes.join('\n')].join('\n\n').trimEnd();
}
