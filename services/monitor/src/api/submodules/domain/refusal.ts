/** Why an agent may not read a submodule, and what people can do. Git shows these sentences. */
import { type ReadAccess } from '@whoosh/forge';

/** Whose rights decide about private submodules. An administrator of WHOOSH holds its token, and reads what that reads. */
export type Starter =
  | { readonly kind: 'administrator' }
  /** The task runs code of a fork, whose author must not read private repositories through it. */
  | { readonly kind: 'untrusted' }
  /** `login` is null when the forge no longer tells it, as for a deleted account. */
  | { readonly kind: 'user'; readonly login: string | null };

/** The submodules of the repository are on the first level. */
export const SUBMODULE_LEVELS_MAX = 4;
/** For one request, WHOOSH looks for further submodules in so many of them. */
export const SUBMODULES_OPENED_MAX = 50;

export function notNamed(name: string, repository: string, branch: string, isCut: boolean): string {
  const rule = `Agents read only ${repository} and the submodules that .gitmodules names on its branch ${branch}.`;
  const advice = isCut
    ? `WHOOSH looks for nested submodules on ${SUBMODULE_LEVELS_MAX} levels and in ${SUBMODULES_OPENED_MAX} repositories.`
    : 'A person must add a new submodule there first.';
  return `This agent may not read ${name}. ${rule} ${advice}`;
}

export function hiddenFromBot(name: string): string {
  return `The submodule ${name} does not exist, or the user of WHOOSH may not read its code. Give that user read access to it.`;
}

export function hiddenFromUntrusted(name: string): string {
  return `The submodule ${name} is private, and the code of this pull request is not trusted, so it cannot use it.`;
}

/** Undefined when the user may read it. */
export function refusalFor(name: string, login: string | null, access: ReadAccess): string | undefined {
  if (access === 'granted') return undefined;
  const start = `The submodule ${name} is private, and`;
  const again =
    'let a user who may read it remove the label and set it again (or set `bzzz-task`, if the issue has no label)';
  if (login === null) return `${start} Gitea does not tell who started this task. To use it, ${again}.`;
  const who = `${login}, who started this task,`;
  if (access === 'denied')
    return `${start} ${who} is neither its collaborator nor in a team that reads its code. Give ${login} read access, or ${again}.`;
  return `${start} Gitea does not tell WHOOSH whether ${who} may read its code. Add ${login} to it as a collaborator. Or add the user of WHOOSH to the team through which ${login} reads it, and give its token the scope read:organization.`;
}
