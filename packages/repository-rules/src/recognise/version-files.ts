import { CONDA_NAMES } from '../tool-names.ts';
import { type Folder, textAt } from './project.ts';
import { anyVersion, isProgram, pinnedVersion, type ToolNeed } from './tool-needs.ts';

export const VERSION_FILES =
  /^(\.tool-versions|\.nvmrc|\.(node|python|java|go)-version|rust-toolchain(\.toml)?)$/;

const TOOL_LINES_MAX = 50;

/** Up to this version, only even ones have become LTS releases. Later, each one does, in October of the year that is its number. */
const LAST_EVEN_LTS = 26;
const FIRST_LTS = 4;
const NOVEMBER = 11;

export interface Pins {
  readonly tools: readonly ToolNeed[];
  /** Markdown lines about the entries that WHOOSH cannot follow. */
  readonly notices: readonly string[];
}

/** Reads the files of version managers. The first entry for a tool counts. */
export function readVersionFiles(folder: Folder, today: string): Pins {
  const tools: ToolNeed[] = [];
  const notices: string[] = [];
  const add = (name: string, version: string | undefined, path: string): void => {
    if (version === undefined || version === 'system') return;
    const file = folder.pathOf(path);
    const need = needOf(CONDA_NAMES.get(name) ?? name, version, file, today);
    if (need !== undefined) tools.push(need);
    else {
      const entry = `${name} ${version}`.replaceAll(/[^\w .+/*-]/g, '?').slice(0, 80);
      notices.push(
        `\`${file}\` names \`${entry}\`. WHOOSH does not follow this entry: use \`tools\` for it.`,
      );
    }
  };
  const lines = (path: string): string[][] =>
    folder
      .text(path)
      .split('\n')
      .map((line) => line.replace(/#.*/, '').trim())
      .filter((line) => line !== '')
      .slice(0, TOOL_LINES_MAX)
      .map((line) => line.split(/\s+/));

  add('nodejs', lines('.nvmrc')[0]?.[0], '.nvmrc');
  for (const name of ['node', 'python', 'java', 'go']) {
    add(name, lines(`.${name}-version`)[0]?.[0], `.${name}-version`);
  }
  for (const path of ['rust-toolchain', 'rust-toolchain.toml']) {
    const toml = folder.toml(path);
    add('rust', toml === undefined ? lines(path)[0]?.[0] : textAt(toml, 'toolchain', 'channel'), path);
  }
  for (const [name = '', version] of lines('.tool-versions')) {
    // The guessed install of a Node.js project fetches these two.
    if (name !== 'pnpm' && name !== 'yarn') add(name, version, '.tool-versions');
  }
  return { tools, notices };
}

function needOf(name: string, version: string, file: string, today: string): ToolNeed | undefined {
  if (!isProgram(name)) return undefined;
  if (name === 'rust' && /^(stable|beta|nightly)/.test(version)) {
    const reason = version.startsWith('stable')
      ? undefined
      : `conda-forge has only stable Rust, although \`${file}\` names another channel`;
    return { ...anyVersion(name), reason };
  }
  if (name === 'nodejs' && /^lts(\/|$)/.test(version)) {
    const need = pinnedVersion(name, String(findLts(version.slice(4).toLowerCase(), today) ?? ''), file);
    return need && { ...need, reason: `\`${file}\` names an LTS release` };
  }
  if (/^(latest|node|stable|lts)$/.test(version)) return anyVersion(name);
  // Java has vendors and old numbers, such as `temurin-17.0.9` and `1.8`. Other prefixes name another program, such as `pypy3.10`.
  const number =
    name === 'openjdk' ? version.replace(/^[a-z][a-z0-9-]*-(?=\d)/, '').replace(/^1\./, '') : version;
  return /^v?\d/.test(number) ? pinnedVersion(name, number, file) : undefined;
}

/** @param name `*` for the newest release line, `-1` for the one before it, or a code name. The code names follow the alphabet */
function findLts(name: string, today: string): number | undefined {
  const [year = 0, month = 0] = today.split('-').map(Number);
  const newest = Math.max(LAST_EVEN_LTS, year - (month < NOVEMBER ? 2001 : 2000));
  const lines: number[] = [];
  for (let line = FIRST_LTS; line <= newest; line += line < LAST_EVEN_LTS ? 2 : 1) lines.push(line);
  if (/^(\*|latest|)$/.test(name)) return newest;
  if (/^-\d+$/.test(name)) return lines.at(Number(name) - 1);
  return /^[a-z]+$/.test(name) ? lines[name.charCodeAt(0) - 'a'.charCodeAt(0)] : undefined;
}
