/** `true`, `yes`, `on`, `1` and their opposites, in any case. Undefined for any other text. */
export function parseSwitch(text: string): boolean | undefined {
  if (/^(?:true|yes|on|1)$/i.test(text.trim())) return true;
  return /^(?:false|no|off|0)$/i.test(text.trim()) ? false : undefined;
}
