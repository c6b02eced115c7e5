/**
 * Reads the settings that a schema declares. A comment describes the settings that follow it without another comment in between.
 * `@example value` replaces the default that is shown, and `@see file` marks settings that another schema describes.
 */

export interface SettingGroup {
  readonly settings: { readonly name: string; readonly value: string }[];
  meaning: string;
}

/** The part of a zod type that leads to its default. */
export interface SettingType {
  readonly def: { readonly defaultValue?: unknown; readonly in?: SettingType };
}
export type Shape = Readonly<Record<string, SettingType>>;

const ENTRY = /^(?: {2}\/\*\*(?<comment>.*?)\*\/\n)? {2}(?<name>[A-Z][A-Z0-9_]*):/gms;

/** Throws for a setting without a description. */
export function readDeclarations(source: string, schemaName: string, shape: Shape): SettingGroup[] {
  const [body = ''] = new RegExp(String.raw`^export const ${schemaName} = .*?^\}`, 'ms').exec(source) ?? [];
  const groups: SettingGroup[] = [];
  for (const { groups: { comment = '', name = '' } = {} } of body.matchAll(ENTRY)) {
    const [meaning = '', example] = comment.replaceAll(/\s*\n\s*(?:\* )?/g, ' ').split('@example');
    if (meaning.trim() !== '') groups.push({ meaning: meaning.trim(), settings: [] });
    const group = groups.at(-1);
    if (group === undefined) throw new Error(`${name} in ${schemaName} needs a comment that describes it.`);
    group.settings.push({ name, value: example?.trim() ?? defaultOf(shape[name]) });
  }
  return groups.filter(({ meaning }) => !meaning.startsWith('@see'));
}

function defaultOf(type: SettingType | undefined): string {
  if (type === undefined) return '';
  const value = type.def.defaultValue;
  return typeof value === 'string' ? value : defaultOf(type.def.in);
}
