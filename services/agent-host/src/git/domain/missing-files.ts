/** What a checkout lacks. The agent reads it in its prompt, and people in the pull request. */
import { pathList } from '@whoosh/stdx';

const REASON_CHARACTERS_MAX = 500;

/** @param config the text of `.lfsconfig` */
export function lfsServerNotice(config: string | undefined, originUrl: string): string[] {
  const host = URL.parse(/^\s*(?:lfs)?url\s*=\s*"?([^"\s]+)/im.exec(config ?? '')?.[1] ?? '')?.host;
  return host === undefined || host === URL.parse(originUrl)?.host
    ? []
    : ['`.lfsconfig` names another server for Git LFS. WHOOSH uploads new files only to Gitea.'];
}

/** @param refusals why the relay has refused repositories, by their names */
export function submoduleNotice(path: string, stderr: string, refusals: ReadonlyMap<string, string>): string {
  const refusal = [...refusals].find(([name]) => stderr.toLowerCase().includes(name))?.[1];
  const reason = refusal ?? /^fatal: (.*)/m.exec(stderr)?.[1] ?? stderr.trim();
  return `The submodule ${pathList([path])} is missing or incomplete in the checkout: ${reason.slice(0, REASON_CHARACTERS_MAX)}`;
}
