/** What people type or paste to name a repository. */

const ADDRESS = /^(?:(?:https?|ssh):\/\/[^/]+\/|[\w.-]+@[\w.-]+:)([^?#]*)/;
/** The pages of a repository in Gitea. */
const PAGE =
  /^(?:issues|pulls|src|commits?|branches|tags|releases|actions|settings|wiki|activity|compare|milestones?|labels)$/;
const NAME = /^(?!\.+$)[\w.-]+$/;

function partsOf(text: string): { readonly parts: string[]; readonly isAddress: boolean } {
  const path = ADDRESS.exec(text.trim())?.[1];
  const parts = (path ?? text.trim()).replace(/(?:\.git)?\/*$/, '').split('/');
  return { parts, isAddress: path !== undefined };
}

/** Accepts `owner/name`, and the address of a repository's clone or of any of its pages. Gitea can be below a path. */
export function repositoryName(text: string): string | undefined {
  const { parts, isAddress } = partsOf(text);
  const page = parts.findIndex((part, index) => index >= 2 && PAGE.test(part));
  const own = isAddress ? parts.slice(0, page < 0 ? undefined : page).slice(-2) : parts;
  return own.length === 2 && own.every((part) => NAME.test(part)) ? own.join('/') : undefined;
}

/** Accepts `owner/shop-*`, an owner alone, and the address of an owner. Undefined for one repository. */
export function repositoryPattern(text: string): string | undefined {
  const { parts, isAddress } = partsOf(text);
  const [owner = '', name = '*', more] = isAddress ? parts.slice(-2) : parts;
  return more === undefined && NAME.test(owner) && /^[\w.*-]+$/.test(name) && name.includes('*')
    ? `${owner}/${name}`
    : undefined;
}
