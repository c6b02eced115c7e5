/** The person who has asked for an attempt, in Gitea or through the API of WHOOSH. */
import { type Principal, type tasks } from '@whoosh/contracts';
import { codeSpan } from '@whoosh/pull-request-text';

export interface Requester {
  readonly name: string;
  /** Whether the name is a login in Gitea. The name in a token can be any text, also the login of somebody else. */
  readonly isLogin: boolean;
  /** Set for a request through the API. An administrator has the rights of WHOOSH's own token. */
  readonly role?: 'admin' | 'user';
  readonly isRetry?: true;
}

const NAME_CHARACTERS_MAX = 200;

export function requesterOf(principal: Principal | undefined): Requester {
  return {
    name: principal?.id ?? 'unknown',
    isLogin: principal?.is_gitea_login === true,
    role: principal?.role === 'admin' || principal?.role === 'service' ? 'admin' : 'user',
  };
}

/** The user who has made a trigger event in Gitea. */
export function userOf(request: Pick<tasks.TaskRequest, 'by'> | undefined): Requester | undefined {
  return request?.by == null ? undefined : { name: request.by, isLogin: true };
}

export function loginOf(requester: Requester | undefined): string | null {
  return requester?.isLogin === true ? requester.name : null;
}

/** Markdown for Gitea. */
export function mention({ name, isLogin }: Pick<Requester, 'name' | 'isLogin'>): string {
  return isLogin && /^[\w.-]+$/.test(name) ? `@${name}` : codeSpan(name, NAME_CHARACTERS_MAX);
}

/** The person in the `by` of a change, such as `user:ada`. */
export function personOf(by: string): string | undefined {
  return /^user:(.+)$/s.exec(by)?.[1];
}
