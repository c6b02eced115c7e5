import { maskSecrets } from './secrets-in.ts';
import { truncateCodePoints } from './truncate.ts';
import { withoutControls } from './without-controls.ts';

export function publishable(text: string): string {
  return maskSecrets(withoutControls(text).toWellFormed());
}

/** `max` counts code points, as the contract does. */
export function beginningOf(text: string, max: number): string {
  // A code point has one or two units.
  return Array.from(publishable(text).slice(0, 2 * max))
    .slice(0, max)
    .join('');
}

/** A secret that is cut could no longer be recognised, so it is masked first. */
export function truncatePublishable(text: string, max: number): string {
  return truncateCodePoints(publishable(text), max);
}

export function endOf(text: string, max: number): string {
  return Array.from(publishable(text).slice(-2 * max))
    .slice(-max)
    .join('');
}
