/**
 * The reference of settings, from `.env.example`. There, `# --- name` begins a section, and a comment describes the settings
 * that follow it without another comment in between.
 */
import { type SettingGroup } from '../settings/declarations.ts';
import { code, page, plain, table } from './markdown.ts';

export interface SettingSection {
  readonly title: string;
  readonly groups: SettingGroup[];
}

export function readSections(example: string): { introduction: string; sections: SettingSection[] } {
  const [head = '', ...parts] = example.split(/^# --- /m);
  const sections = parts.map((part) => {
    const [title = '', ...lines] = part.split('\n');
    return { title, groups: readGroups(lines) };
  });
  return { introduction: head.replaceAll(/^# ?/gm, '').trim(), sections };
}

function readGroups(lines: readonly string[]): SettingGroup[] {
  const groups: SettingGroup[] = [];
  let group: SettingGroup | undefined;
  for (const line of lines) {
    const [, name, value = ''] = /^#([A-Z][A-Z0-9_]*)=(.*)$/.exec(line) ?? [];
    if (line === '' || (name === undefined && group?.settings.length !== 0)) group = undefined;
    if (line === '') continue;
    if (group === undefined) groups.push((group = { settings: [], meaning: '' }));
    if (name === undefined) group.meaning = `${group.meaning} ${line.replace(/^# ?/, '')}`.trim();
    else group.settings.push({ name, value });
  }
  return groups;
}

export function settingsPage(example: string): string {
  const { introduction, sections } = readSections(example);
  const row = ({ settings, meaning }: SettingGroup) => [
    settings.map(({ name, value }) => code(value === '' ? name : `${name}=${value}`)).join('<br>'),
    plain(meaning),
  ];
  return page('Settings', '.env.example', [
    plain(introduction),
    ...sections.flatMap(({ title, groups }) => [
      `## ${title}`,
      table(['setting, with its default or an example', 'meaning'], groups.map(row)),
    ]),
  ]);
}
