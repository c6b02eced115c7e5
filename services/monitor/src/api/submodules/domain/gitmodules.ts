/** Reads `.gitmodules`, which has the syntax of git-config(1), and finds the repositories of this forge in it. */

export interface Submodule {
  readonly path: string;
  /** `owner/name`, as the address spells it. */
  readonly repository: string;
}

const SECTION = /^\s*\[\s*([^\]"]*?)\s*(?:"((?:[^"\\]|\\.)*)")?\]/;
const ENTRY = /^\s*(path|url)\s*=(.*)$/i;
const FULL_NAME = /^([\w.-]+\/[\w.-]+?)(?:\.git)?\/*$/;

/**
 * Leaves out the submodules of other servers.
 *
 * @param parent `owner/name` of the repository with the file, for relative addresses
 * @param serverUrls the first uses HTTP
 */
export function submodulesIn(text: string, parent: string, serverUrls: readonly string[]): Submodule[] {
  return readSections(text).flatMap(({ path, url }) => {
    const repository = url === undefined ? undefined : repositoryAt(url, parent, serverUrls);
    return path === undefined || repository === undefined ? [] : [{ path, repository }];
  });
}

function readSections(text: string): Record<string, string | undefined>[] {
  const sections = new Map<string, Record<string, string>>();
  let section: Record<string, string> | undefined;
  for (const line of text.replaceAll(/\\\r?\n/g, '').split(/\r?\n/)) {
    const [header = '', kind = '', name = ''] = SECTION.exec(line) ?? [];
    if (header !== '') {
      const isSubmodule = /^submodule(?:\.|$)/i.test(kind);
      section = isSubmodule ? sections.getOrInsert(`${kind.toLowerCase()} ${name}`, {}) : undefined;
    }
    const [, key, value = ''] = ENTRY.exec(line.slice(header.length)) ?? [];
    if (section !== undefined && key !== undefined) section[key.toLowerCase()] = readValue(value);
  }
  return [...sections.values()];
}

/** Removes quotes, escapes and a comment. */
function readValue(raw: string): string {
  const value = /^(?:"(?:[^"\\]|\\.)*"|\\.|[^"\\#;])*/.exec(raw)?.[0] ?? '';
  return value.trim().replaceAll(/\\(.)|"/g, '$1');
}

function repositoryAt(url: string, parent: string, serverUrls: readonly string[]): string | undefined {
  const isRelative = /^\.\.?\//.test(url);
  const address = comparable(isRelative ? new URL(url, `${serverUrls[0]}${parent}.git/`).href : url);
  return serverUrls
    .map(comparable)
    .filter((root) => address.toLowerCase().startsWith(root.toLowerCase()))
    .map((root) => FULL_NAME.exec(address.slice(root.length).replace(/^\//, ''))?.[1])
    .find((name) => name?.split('/').every((part) => !/^\.+$/.test(part)));
}

/** The user and the default port of an HTTP address do not change which repository it names. */
function comparable(address: string): string {
  const url = /^https?:/i.test(address) ? URL.parse(address) : null;
  return url === null ? address : `${url.origin}${url.pathname}`;
}
