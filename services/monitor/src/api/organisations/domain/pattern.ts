/** Whether a name matches `owner/name` with `*` for any text, without case. It never backtracks, however many stars there are. */
export function matches(pattern: string, fullName: string): boolean {
  const name = fullName.toLowerCase();
  const [first = '', ...others] = pattern.toLowerCase().split('*');
  const last = others.pop();
  if (last === undefined) return name === first;
  let at = name.startsWith(first) ? first.length : -1;
  for (const part of others)
    if (at >= 0) at = name.includes(part, at) ? name.indexOf(part, at) + part.length : -1;
  return at >= 0 && name.slice(at).endsWith(last);
}
