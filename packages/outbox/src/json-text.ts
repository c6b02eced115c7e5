/**
 * JSON that a jsonb column accepts. PostgreSQL rejects NUL and lone surrogates, which text from outside may contain. Both become
 * the replacement character.
 */
export function jsonText(value: unknown): string {
  const text = JSON.stringify(value) ?? 'null';
  // In JSON both are escape sequences, and most texts have none.
  if (!/\\u(0000|d)/.test(text)) return text;
  return JSON.stringify(value, (_key, member: unknown) =>
    typeof member === 'string' ? storableText(member) : member,
  );
}

/** Text that a text column accepts. */
export function storableText(text: string, charactersMax = text.length): string {
  return text.slice(0, charactersMax).replaceAll('\0', '\uFFFD').toWellFormed();
}
