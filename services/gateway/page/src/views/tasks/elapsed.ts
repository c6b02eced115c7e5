/** A duration that visibly counts, such as "4 min 07 s". */
export function elapsed(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  const pair = (large: number, small: number, units: string): string => {
    const [first, second] = units.split(' ');
    return `${Math.floor(large)} ${first} ${String(Math.floor(small)).padStart(2, '0')} ${second}`;
  };
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3_600) return pair(seconds / 60, seconds % 60, 'min s');
  if (seconds < 86_400) return pair(seconds / 3_600, (seconds / 60) % 60, 'h min');
  return pair(seconds / 86_400, (seconds / 3_600) % 24, 'd h');
}
