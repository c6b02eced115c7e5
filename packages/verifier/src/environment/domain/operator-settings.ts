import { withoutLogins } from '@whoosh/agent-profiles';

/** A file in the operator's home folder, and the part of it that a new home folder needs. */
interface SettingsFile {
  readonly path: string;
  readonly keep: (text: string) => string;
}

const GO = lines(/^GO(?:PROXY|SUMDB|NOSUMDB|NOPROXY|PRIVATE|TOOLCHAIN)=/);

/** These files also hold credentials. So only the known settings for mirrors, certificates and versions are copied. */
export const SETTINGS_FILES: readonly SettingsFile[] = [
  { path: '.npmrc', keep: lines(/^(?:(?:@[\w.-]+:)?registry|cafile|strict-ssl)\s*=/) },
  { path: '.config/pip/pip.conf', keep: pipMirrors },
  { path: '.pip/pip.conf', keep: pipMirrors },
  { path: '.config/go/env', keep: GO },
  { path: 'Library/Application Support/go/env', keep: GO },
  { path: '.cargo/config.toml', keep: cargoSources },
  { path: '.m2/settings.xml', keep: mavenMirrors },
  { path: '.tool-versions', keep: lines(/^[\w-]+\s+\S/) },
];

/** The files with certificates that the settings of npm, pip or Cargo name. */
export function certificateFiles(settings: string): string[] {
  const named = settings.matchAll(/^(?:cafile|cert|cainfo)\s*[=:]\s*["']?(\/[^"'\r\n]+)/gm);
  return [...named].map(([, path = '']) => path.trim());
}

function lines(kept: RegExp): SettingsFile['keep'] {
  return (text) =>
    text
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => kept.test(line))
      .map((line) => `${withoutLogins(line)}\n`)
      .join('');
}

/** An indented line continues the value before it. */
function pipMirrors(text: string): string {
  const kept = /^(?:\[|(?:(?:extra[-_])?index[-_]url|trusted[-_]host|find[-_]links|cert|timeout)\s*[=:])/;
  return text
    .trim()
    .split(/\r?\n(?![ \t])/)
    .filter((setting) => kept.test(setting))
    .map((setting) => `${withoutLogins(setting)}\n`)
    .join('');
}

function cargoSources(text: string): string {
  return text
    .split(/^(?=\s*\[)/m)
    .filter((section) => /^\s*\[(?:source\.|registries\.|http\])/.test(section))
    .map(lines(/^(?:\[|(?:replace-with|registry|index|protocol|cainfo)\s*=)/))
    .join('');
}

function mavenMirrors(text: string): string {
  const mirrors = /<mirrors>.*?<\/mirrors>/s.exec(text.replaceAll(/<!--.*?-->/gs, ''))?.[0];
  return mirrors === undefined ? '' : `<settings>${withoutLogins(mirrors)}</settings>\n`;
}
