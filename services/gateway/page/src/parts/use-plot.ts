import type { RefObject } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';

/**
 * Draws a plot into the element that gets the returned reference, and follows its width and the theme.
 *
 * @param optionsOf a new function creates the plot again
 */
export function usePlot(
  optionsOf: (place: HTMLElement) => uPlot.Options,
  data: uPlot.AlignedData,
): RefObject<HTMLDivElement | null> {
  const ref = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const newest = useRef(data);
  newest.current = data;

  useEffect(() => {
    const place = ref.current;
    if (!place) return undefined;
    const make = () => {
      plot.current?.destroy();
      plot.current = new uPlot(optionsOf(place), newest.current, place);
    };
    make();
    const resized = new ResizeObserver(() =>
      plot.current?.setSize({ width: place.clientWidth, height: plot.current.height }),
    );
    resized.observe(place);
    // The canvas contains the colours, so create it again when the theme changes.
    const themed = new MutationObserver(make);
    themed.observe(document.documentElement, { attributeFilter: ['data-theme'] });
    const dark = matchMedia('(prefers-color-scheme: dark)');
    dark.addEventListener('change', make);
    return () => {
      resized.disconnect();
      themed.disconnect();
      dark.removeEventListener('change', make);
      plot.current?.destroy();
      plot.current = null;
    };
  }, [optionsOf]);
  useEffect(() => plot.current?.setData(data), [data]);
  return ref;
}

export function themeColour(place: HTMLElement, name: string): string {
  return getComputedStyle(place).getPropertyValue(name).trim();
}

export function axisStyle(place: HTMLElement): uPlot.Axis {
  return {
    stroke: themeColour(place, '--ink-faint'),
    grid: { stroke: themeColour(place, '--rule'), width: 1 },
    ticks: { show: false },
    font: '11px ui-sans-serif, system-ui',
  };
}
