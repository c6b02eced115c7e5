import { useCallback, useMemo, useState } from 'preact/hooks';
import type uPlot from 'uplot';
import { axisStyle, themeColour, usePlot } from '../../parts/use-plot.ts';
import { type Figure, formatAmount, formatDays, formatFigure, type Line } from './figures.ts';

const HEIGHT = 170;
/** The lines also differ without their colours. */
const STROKES = [
  { colour: '--busy', dash: [] },
  { colour: '--pulse', dash: [7, 3] },
  { colour: '--execution', dash: [2, 3] },
  { colour: '--review', dash: [9, 3, 2, 3] },
  { colour: '--ink-soft', dash: [4, 6] },
];
const WHOLE_STEPS = [1, 2, 3, 4, 7, 14, 28, 56];
const TIME_STEPS = [
  ...[1, 5, 15, 30].flatMap((step) => [step, step * 60]),
  ...[1, 2, 3, 6, 12, 24, 48, 120, 240, 720, 2_400].map((hours) => hours * 3_600),
].toSorted((a, b) => a - b);
const COST_STEPS = [0.01, 0.1, 1, 10, 100, 1_000, 10_000].flatMap((ten) => [ten, 2 * ten, 5 * ten]);
const STEPS = { share: [0.25, 0.5], seconds: TIME_STEPS, usd: COST_STEPS };

export function Swatch({ index }: { index: number }) {
  const { colour = '--busy', dash = [] } = STROKES[index] ?? {};
  return (
    <svg class="swatch" viewBox="0 0 24 8" aria-hidden="true">
      <path
        d="M0 4h24"
        style={{ stroke: `var(${colour})` }}
        stroke-width="2"
        stroke-dasharray={dash.join()}
      />
    </svg>
  );
}

/** Each dot is an interval with a value. The table of the page has the same numbers for the keyboard and screen readers. */
export function FigurePlot({ figure, lines }: { figure: Figure; lines: readonly Line[] }) {
  const [at, setAt] = useState<number>();
  const parts = lines[0]?.points ?? [];
  const ref = usePlot(
    useCallback((place: HTMLElement) => optionsOf(place, figure, lines, setAt), [figure, lines]),
    useMemo<uPlot.AlignedData>(
      () => [
        parts.map((_, index) => index),
        ...lines.map(({ points }) => points.map((one) => one[figure.key])),
      ],
      [figure, lines],
    ),
  );
  const part = at === undefined ? undefined : parts[at];
  return (
    <div
      class="figure-plot"
      role="img"
      aria-label={`${figure.title} over time. A table below has the numbers.`}
    >
      <div ref={ref} />
      {part && at !== undefined && (
        <div class={`readout ${at < parts.length / 2 ? 'at-end' : ''}`}>
          <b>{formatDays(part)}</b>
          {lines.map(({ name, points }, index) => (
            <p key={index}>
              <Swatch index={index} />
              <span class="cut">{name}</span>
              {formatFigure(figure, points[at] ?? part)}
            </p>
          ))}
        </div>
      )}
    </div>
  );
}

function optionsOf(
  place: HTMLElement,
  { unit }: Figure,
  lines: readonly Line[],
  onPoint: (index: number | undefined) => void,
): uPlot.Options {
  const parts = lines[0]?.points ?? [];
  const startOf = (index: number): string => {
    const from = parts[index]?.from;
    return from === undefined ? '' : formatDays({ from, to: from });
  };
  const tick = (value: number): string =>
    value === 0 ? '0' : formatAmount(unit, value).replace(/\.0+\b/, '');
  const topOf = (max: number | null): number => Math.max(max ?? 0, unit === 'usd' ? 0.02 : 5) * 1.1;
  const axis = axisStyle(place);
  return {
    width: place.clientWidth,
    height: HEIGHT,
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
    scales: {
      x: { time: false, range: [-0.5, parts.length - 0.5] },
      y: { range: (_plot, _min, max) => [0, unit === 'share' ? 1 : topOf(max)] },
    },
    axes: [
      {
        ...axis,
        grid: { show: false },
        size: 26,
        space: 64,
        incrs: WHOLE_STEPS,
        values: (_plot, all) => all.map(startOf),
      },
      { ...axis, size: 52, space: 26, incrs: STEPS[unit], values: (_plot, all) => all.map(tick) },
    ],
    series: [
      {},
      ...STROKES.slice(0, lines.length).map(({ colour, dash }) => ({
        stroke: themeColour(place, colour),
        dash: dash.map((length) => length * devicePixelRatio),
        width: 1.75,
        spanGaps: true,
        points: { show: true, size: parts.length > 40 ? 4 : 6, width: 0, fill: themeColour(place, colour) },
      })),
    ],
  };
}
