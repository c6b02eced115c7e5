/** How flags, the environment and remembered answers combine. */
import { settings } from '@whoosh/contracts';

export type Variables = Readonly<Record<string, string | undefined>>;

const AGENT = ['WHOOSH_AGENT', 'WHOOSH_AGENT_COMMAND'];

/** The names of one setting. A layer that has one of them replaces all. */
function spellings(name: string): readonly string[] {
  const plain = name.replace(/_FILE$/, '');
  return AGENT.includes(name) ? AGENT : [plain, `${plain}_FILE`];
}

/** What belongs to the value of a setting. A token or key must never go to another server than its own. */
function dependents(name: string): readonly string[] {
  if (AGENT.includes(name)) return ['WHOOSH_AGENT_MODEL', 'WHOOSH_AGENT_PROVIDER', 'WHOOSH_AGENT_LOGIN'];
  if (name === 'WHOOSH_AGENT_PROVIDER') return ['WHOOSH_AGENT_MODEL'];
  if (name === 'WHOOSH_GITEA_BASE_URL')
    return [...spellings('WHOOSH_GITEA_TOKEN'), 'WHOOSH_SIGN_IN_CLIENT_ID', 'WHOOSH_SIGN_IN_ADMINS'];
  return /^WHOOSH_\w+_BASE_URL$/.test(name) ? spellings(name.replace('BASE_URL', 'API_KEY')) : [];
}

/** Returns `base` without the settings that `top` has, and without those that belong to a value that `top` changes. */
export function without(base: Variables, top: Variables): Record<string, string | undefined> {
  const replaced = Object.keys(top).flatMap((name) => {
    const isChanged = spellings(name).some((each) => base[each]) && base[name] !== top[name];
    return [...spellings(name), ...(isChanged ? dependents(name) : [])];
  });
  return Object.fromEntries(Object.entries(base).filter(([name]) => !replaced.includes(name)));
}

/** Returns the variables that have a value. */
export function withValues(variables: Variables): Record<string, string> {
  return Object.fromEntries(
    Object.entries(variables).filter((entry): entry is [string, string] => !!entry[1]),
  );
}

/** Lays `top` over `base`. An empty value in `top` removes a setting. */
export function overlay(base: Variables, top: Variables): Record<string, string> {
  return withValues({ ...without(base, top), ...top });
}

/** The names in `base` whose value does not hold below `top`. */
export function overridden(base: Variables, top: Variables): string[] {
  const result = overlay(base, top);
  return Object.keys(withValues(base)).filter((name) => result[name] !== base[name]);
}

/** What an administrator may change while WHOOSH runs: all of these that the real environment does not set. The sample makes its own token. */
export function changeableNames(shell: Variables, isSample: boolean): string[] {
  const ofAgent = ['WHOOSH_AGENT_COMMAND', 'WHOOSH_AGENT_PROVIDER', 'WHOOSH_AGENT_LOGIN'];
  const names = [...settings.NAMES, ...ofAgent, ...(isSample ? [] : ['WHOOSH_GITEA_TOKEN'])];
  return names.filter((name) => !shell[name] && !shell[`${name}_FILE`]);
}
