import { MACHINE } from '@whoosh/ecosystems';
import { InvalidInput, type Logins, readLoginFiles } from '@whoosh/workspace';
import { type Options } from './options.ts';

/** Only the flags choose what the install gets, because the change under test can edit `.whoosh.yaml`. */
export function chooseLogins({ logins, secrets }: Pick<Options, 'logins' | 'secrets'>): Logins | undefined {
  if (!logins && secrets === undefined) return undefined;
  const files = logins ? readLoginFiles() : [];
  if (logins && files.length === 0) {
    const paths = MACHINE.logins.map(({ path }) => `~/${path}`).join(', ');
    throw new InvalidInput(`--logins has found no login in ${paths}. For a variable, use --secrets NAME.`);
  }
  const variables = (secrets?.split(',') ?? []).map(
    (name) => [name.trim(), process.env[name.trim()] ?? ''] as const,
  );
  // The message repeats no argument, which could be the token itself.
  if (variables.some(([, value]) => value === ''))
    throw new InvalidInput(
      '--secrets needs the names of exported variables that have a value. Example: --secrets NPM_TOKEN',
    );
  return { files, variables: Object.fromEntries(variables) };
}
