/**
 * Whether WHOOSH's token belongs to a bot or to a person. Gitea does not tell. Colleagues assign and mention a person all day, and that
 * must start no agents. So an account counts as a person's unless something shows that it is a bot's.
 */
import { type gitea } from '@whoosh/contracts';

export type AccountSetting = 'auto' | 'bot' | 'person';

export interface AccountFacts {
  /** Undefined when the token may not read its user. */
  readonly login: string | undefined;
  readonly setting: AccountSetting;
  /** The operator has said that somebody sets labels with this account. */
  readonly acceptOwnUser: boolean;
  /** Nobody has signed in with it on the web page, and it is no administrator. */
  readonly isTokenOnly: boolean;
}

/** Matches `whoosh-ci`, `build-bot` and `BuildBot`, but not `talbot`. */
export function isBotName(login: string): boolean {
  return /whoosh|(?:^|[^a-z])(?:ro)?bot(?:$|[^a-z])/i.test(login) || /[a-z]Bot(?![a-z])/.test(login);
}

const USUAL_BOTS =
  /^(?:renovate|dependabot|woodpecker|drone|jenkins|weblate|codecov|sonar(?:qube|cloud)?|snyk|semantic-release|(?:github|gitea|forgejo)-actions)(?:[-_.]?(?:bot|ci))?$/i;

/** Whether the login of another user is that of a bot. It takes a well-known name, or a last word that says so. */
export function isUsualBot(login: string): boolean {
  return USUAL_BOTS.test(login) || /[-_.](?:ro)?bot$|\[bot\]$/i.test(login) || /[a-z]Bot$/.test(login);
}

export function classifyAccount({
  login,
  setting,
  acceptOwnUser,
  isTokenOnly,
}: AccountFacts): gitea.GiteaAccount {
  if (login === undefined) return { kind: 'person', reason: 'the token may not read its user' };
  if (setting !== 'auto') return { kind: setting, reason: 'WHOOSH_GITEA_ACCOUNT says so' };
  if (isBotName(login)) return { kind: 'bot', reason: 'its name says so' };
  if (acceptOwnUser) return { kind: 'person', reason: 'WHOOSH_GITEA_ACCEPT_OWN_LABELS is set' };
  return isTokenOnly
    ? { kind: 'bot', reason: 'nobody has signed in with it' }
    : { kind: 'person', reason: 'somebody has signed in with it, or it is an administrator' };
}
