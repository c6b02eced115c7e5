import type { insights } from '@whoosh/contracts';
import { FIGURES, formatFigure, number } from './figures.ts';

export interface FigureRow {
  readonly name: string;
  readonly href?: string | undefined;
  readonly figures: insights.Figures;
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
    <div class="figure-table" role="group" aria-label={label} tabIndex={0}>
      <table>
        <caption class="unseen">{label}</caption>
        <thead>
          <tr>
            {[first, 'Merged', 'Closed', 'Share merged', ...FIGURES.slice(1).map(({ title }) => title)].map(
              (title) => (
                <th key={title} scope="col">
                  {title}
                </th>
              ),
            )}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ name, href, figures }) => (
            <tr key={href ?? name}>
              <th scope="row">{href === undefined ? name : <a href={href}>{name}</a>}</th>
              <td>{number(figures.merged)}</td>
              <td>{number(figures.closed)}</td>
              {FIGURES.map((figure) => (
                <td key={figure.key}>{formatFigure(figure, figures)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
