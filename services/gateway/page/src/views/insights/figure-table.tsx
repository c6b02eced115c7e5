import type { insights } from '@whoosh/contracts';
import { FIGURES, formatFigure, number } from './figures.ts';

export interface FigureRow {
  readonly name: string;
  readonly href?: string | undefined;
  readonly figures: insights.Figures;
}

const COLUMNS = ['Merged', 'Closed', 'Share merged', 'Without a change', 'Time to merge', 'Cost per merged'];

function cellsOf(figures: insights.Figures): string[] {
  return [
    number(figures.merged),
    number(figures.closed),
    ...FIGURES.map((one) => formatFigure(one, figures)),
  ];
}

export function FigureTable({
  label,
  first,
  rows,
}: {
  label: string;
  first: string;
  rows: readonly FigureRow[];
}) {
  return (
    <table class="figure-table" aria-label={label}>
      <thead>
        <tr>
          {[first, ...COLUMNS].map((title) => (
            <th key={title} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map(({ name, href, figures }) => (
          <tr key={href ?? name}>
            <th scope="row">{href === undefined ? name : <a href={href}>{name}</a>}</th>
            {cellsOf(figures).map((text, column) => (
              <td key={column} data-title={COLUMNS[column]}>
                {text}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
