import { anyVersion, pinnedVersion, type Program } from '../common/tool-needs.ts';

/** Up to this version, only even ones have become LTS releases. Later, each one does, in October of the year that is its number. */
const LAST_EVEN_LTS = 26;
const FIRST_LTS = 4;
const NOVEMBER = 11;

export const NODEJS: Program = {
  name: 'nodejs',
  version: 'node --version',
  lineLength: 1,
  aliases: ['node'],
  preferred: ['22', '24', '20', '26', '18', '16'],
  versionFiles: ['.nvmrc', '.node-version'],
  resolvePin(version, file, today) {
    if (version === 'node') return anyVersion(NODEJS);
    if (!/^lts(\/|$)/.test(version)) return undefined;
    const need = pinnedVersion(NODEJS, String(findLts(version.slice(4).toLowerCase(), today) ?? ''), file);
    return need && { ...need, reason: `\`${file}\` names an LTS release` };
  },
};

/** A project of any package manager can pin this runtime for its scripts. */
export const BUN: Program = { name: 'bun', version: 'bun --version', lineLength: 1 };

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
