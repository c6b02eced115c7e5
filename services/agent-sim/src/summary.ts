/** Prints one line about the fleet: rewritten in place on a terminal, otherwise a log line per bar. */
import { type Beat } from '@whoosh/backbeat-sdk';
import { type Log } from '@whoosh/lifecycle/telemetry';
import { type FleetFigures } from './fleet-figures.ts';

export function showSummary(
  beat: Beat,
  figures: FleetFigures,
  to: { readonly log: Log; readonly terminal: NodeJS.WriteStream },
): void {
  if (!to.terminal.isTTY) {
    to.log.info({ beat: beat.index, tempo_bpm: beat.tempoBpm, degraded: beat.degraded, ...figures }, 'fleet');
    return;
  }
  const columns = to.terminal.columns > 0 ? to.terminal.columns : 120;
  to.terminal.write(`\r\u001b[K${lineOf(beat, figures).slice(0, columns - 1)}`);
}

/** The most important values first: a narrow terminal cuts off the end. */
function lineOf({ index, degraded, tempoBpm }: Beat, figures: FleetFigures): string {
  const { claims } = figures;
  return [
    `beat ${index}${degraded ? ' (alone)' : ''}`,
    `${tempoBpm} BPM`,
    `${figures.agents} agents`,
    `stored ${figures.stored} of ${figures.sent}`,
    `lost ${figures.lost}`,
    ...(figures.held > 0 ? [`skipped ${figures.held}`] : []),
    `tasks ${figures.completed} done, ${figures.failed} failed`,
    `claims ${claims.honest}, ${claims.duplicate} twice, ${claims.late} late, ${claims.lie} false`,
    `silent ${figures.silent}`,
  ].join(' · ');
}
