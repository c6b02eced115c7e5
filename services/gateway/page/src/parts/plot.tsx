import { useCallback, useMemo } from 'preact/hooks';
import uPlot from 'uplot';
import { clock, signed } from '../live/format.ts';
import { type StoredReport } from '../live/views.ts';
import { axisStyle, themeColour, usePlot } from './use-plot.ts';

export interface Series {
  readonly label: string;
  /** A colour variable of the theme. */
  readonly colour: string;
  readonly of: (report: StoredReport) => number;
  readonly stepped: boolean;
}

interface PlotProps {
  readonly reports: readonly StoredReport[];
  readonly series: readonly Series[];
  readonly height: number;
}

/** Counts are whole numbers, so the lines of the grid are at whole numbers too. */
const COUNT_STEPS = [1, 2, 5]
  .flatMap((step) => [1, 10, 100, 1_000, 10_000].map((ten) => step * ten))
  .toSorted((a, b) => a - b);

const GAP_BARS = 5;

/** A plot of values of BarReports over time. */
export function Plot({ reports, series, height }: PlotProps) {
  const ref = usePlot(
    useCallback((place: HTMLElement) => optionsOf(place, series, height), [series, height]),
    useMemo(() => columns(reports, series), [reports, series]),
  );
  return <div class="plot" ref={ref} role="img" aria-label={series.map(({ label }) => label).join(', ')} />;
}

/** Converts the reports to columns. Interrupts the lines where several BarReports are missing. */
function columns(reports: readonly StoredReport[], series: readonly Series[]): uPlot.AlignedData {
  const times = reports.map(({ recorded_at }) => Date.parse(recorded_at) / 1_000);
  const steps = times.slice(1).map((time, at) => time - (times[at] ?? time));
  const median = steps.toSorted((a, b) => a - b)[Math.floor(steps.length / 2)] ?? 0;
  const longest = Math.max(1, median * GAP_BARS);
  const gaps = steps.flatMap((step, at) => (step > longest ? [at] : [])).toReversed();
  const xs = [...times];
  const columnsOf = series.map(({ of }): (number | null)[] => reports.map(of));
  for (const at of gaps) {
    xs.splice(at + 1, 0, (times[at] ?? 0) + longest / GAP_BARS);
    for (const column of columnsOf) column.splice(at + 1, 0, null);
  }
  return [xs, ...columnsOf];
}

function optionsOf(place: HTMLElement, series: readonly Series[], height: number): uPlot.Options {
  const axis = axisStyle(place);
  const stepped = uPlot.paths.stepped?.({ align: 1 });
  const isCount = series.every((one) => one.stepped);
  return {
    width: place.clientWidth,
    height,
    cursor: { y: false },
    axes: [
      { ...axis, size: 26, space: 80, values: (_plot, splits) => timesOf(splits) },
      { ...axis, size: 44, space: 20, ...(isCount && { incrs: COUNT_STEPS }) },
    ],
    scales: { y: { range: (_plot, min, max) => rangeOf(min, max) } },
    series: [
      { label: 'At', value: (plot, seconds) => clock((seconds ?? newestOf(plot, 0)) * 1_000) },
      ...series.map((one) => ({
        label: one.label,
        // Without a pointer on the plot, the legend shows the newest value.
        value: (plot: uPlot, value: number | null, at: number) => formatValue(value ?? newestOf(plot, at)),
        stroke: themeColour(place, one.colour),
        width: 1.75,
        points: { show: false },
        ...(one.stepped && stepped && { paths: stepped }),
      })),
    ],
  };
}

function newestOf(plot: uPlot, at: number): number {
  return plot.data[at]?.at(-1) ?? 0;
}

function formatValue(value: number): string {
  return Number.isInteger(value) ? value.toLocaleString('en') : signed(value, 1);
}

function timesOf(splits: readonly number[]): string[] {
  const spanSeconds = (splits.at(-1) ?? 0) - (splits[0] ?? 0);
  return splits.map((seconds) => clock(seconds * 1_000).slice(0, spanSeconds > 900 ? 5 : 8));
}

/** The range always contains zero and is never empty. */
function rangeOf(min: number, max: number): [number, number] {
  const low = Math.min(0, min);
  const high = Math.max(1, max);
  const room = (high - low) * 0.08;
  return [low < 0 ? low - room : 0, high + room];
}
