import { baseName } from '@whoosh/stdx';

/** One file of a change. A text is undefined when the file does not exist on that side. */
export interface ChangedFile {
  readonly path: string;
  readonly before: string | undefined;
  readonly after: string | undefined;
  /** Whether the file is binary or very large. Its texts are then only the ids of its contents. */
  readonly isOpaque?: boolean;
}

export function linesOf(text: string | undefined): string[] {
  return (text ?? '').split(/\r?\n/);
}

/** The items that `others` lacks. An item that occurs twice needs two others. */
export function subtract(items: readonly string[], others: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const other of others) counts.set(other, (counts.get(other) ?? 0) + 1);
  return items.filter((item) => {
    const count = counts.get(item) ?? 0;
    counts.set(item, count - 1);
    return count <= 0;
  });
}

/** The lines of `text` that `other` lacks, without their indentation. */
export function linesOnlyIn(text: string | undefined, other: string | undefined): string[] {
  const trimmed = (each: string | undefined) => linesOf(each).flatMap((line) => line.trim() || []);
  return subtract(trimmed(text), trimmed(other));
}

/** The name of a file without its last extension. */
export function stemOf(path: string): string {
  return baseName(path).replace(/(?<=.)\.\w+$/, '');
}

/** Whether a text has this name, and not only as a part of a longer one. */
export function mentions(text: string, name: string): boolean {
  if (name === '') return false;
  for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1))
    if (!/\w/.test(text[at - 1] ?? '') && !/\w/.test(text[at + name.length] ?? '')) return true;
  return false;
}
