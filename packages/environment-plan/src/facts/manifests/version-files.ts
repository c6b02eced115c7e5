import {
  anyVersion,
  type Folder,
  pinnedVersion,
  type Program,
  programNamed,
  PROGRAMS,
  TOOL_VERSIONS,
  type ToolNeed,
} from '@whoosh/ecosystems';

export const VERSION_FILES: readonly string[] = [
  TOOL_VERSIONS,
  ...PROGRAMS.flatMap(({ versionFiles = [] }) => versionFiles),
];

const TOOL_LINES_MAX = 50;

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
    const program = programNamed(name);
    if (program?.isFetchedByInstall) return;
    const need = program && (program.resolvePin?.(version, file, today) ?? plainPin(program, version, file));
    if (need !== undefined) tools.push({ ...need, file });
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

  for (const { name, versionFiles = [], readVersion } of PROGRAMS) {
    for (const path of versionFiles) {
      const data = path.endsWith('.json') ? (folder.json(path) ?? {}) : readVersion && folder.toml(path);
      add(name, data === undefined ? lines(path)[0]?.[0] : readVersion?.(data), path);
    }
  }
  for (const [name = '', version] of lines(TOOL_VERSIONS)) add(name, version, TOOL_VERSIONS);
  return { tools, notices };
}

/** A word before the number names another program, for example in `pypy3.10`. */
function plainPin(program: Program, version: string, file: string): ToolNeed | undefined {
  if (/^(latest|stable|lts)$/.test(version)) return anyVersion(program);
  return /^v?\d/.test(version) ? pinnedVersion(program, version, file) : undefined;
}
