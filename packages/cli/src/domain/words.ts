/** Words for states and times. */
import { unixMs } from '../unix-ms.ts';

export function words(name: string): string {
  return name.replaceAll('_', ' ');
}

/** `profile:claude` stands for an agent that starts with the profile `claude`. */
export function agentName(id: string): string {
  return id.replace(/^profile:/, '');
}

/** A duration with one unit, such as `12 s` or `4 min`. */
export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1_000));
  if (seconds < 90) return `${seconds} s`;
  if (seconds < 5_400) return `${Math.round(seconds / 60)} min`;
  return seconds < 129_600 ? `${Math.round(seconds / 3_600)} h` : `${Math.round(seconds / 86_400)} days`;
}

export function ago(at: string | null, nowMs: number): string {
  return at === null ? 'never' : `${duration(nowMs - unixMs(at))} ago`;
}

const NAMES_SHOWN_MAX = 5;

/** What a person sees who is limited to these repositories. */
export function limitText(repositories: readonly { readonly full_name: string }[]): string {
  if (repositories.length === 0) return 'no work and no agents, because you may read no repository of WHOOSH';
  return `only the work and the agents of ${someNames(repositories)}`;
}

export function someNames(repositories: readonly { readonly full_name: string }[]): string {
  const names = repositories.slice(0, NAMES_SHOWN_MAX).map(({ full_name: name }) => name);
  const more = repositories.length - names.length;
  return `${names.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

const CLOCK = new Intl.DateTimeFormat('sv', { timeStyle: 'medium' });
const DAY = new Intl.DateTimeFormat('sv', { dateStyle: 'short' });

/** The local time, such as `14:05:09`. */
export function clock(at: string): string {
  return CLOCK.format(unixMs(at));
}

export function day(at: string): string {
  return DAY.format(unixMs(at));
}

/** Aligns lines with the text behind a {@link clock}. */
export function indent(text: string): string {
  return text.replaceAll(/^(?=.)/gm, ' '.repeat('14:05:09  '.length));
}
