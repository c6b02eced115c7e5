import { editDistance } from './nearest-name.ts';

/** Words in braces that are one edit, or only their case, away from a known placeholder. Other braces belong to other programs. */
export function misspeltPlaceholders(text: string, known: readonly string[]): string[] {
  const words = new Set(Array.from(text.matchAll(/(?<![${])\{ ?([\w-]{3,40}) ?\}/g), ([whole]) => whole));
  return [...words].flatMap((word) => {
    const name = word.slice(1, -1);
    const meant = known.includes(name)
      ? undefined
      : known.find((one) => editDistance(name.trim().toLowerCase(), one) <= 1);
    return meant === undefined
      ? []
      : [`\`${word}\` is no placeholder and stays as it is (did you mean \`{${meant}}\`?)`];
  });
}
