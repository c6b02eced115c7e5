import { InvalidInput, type UserCheckout } from '@whoosh/workspace';

const USUAL_NAMES = ['main', 'master', 'trunk', 'develop'];
const LONG_LIVED =
  /^(?:main(?:line)?|master|trunk|default|dev(?:el(?:op(?:ment)?)?)?|next|canary|(?:un)?stable|staging|prod(?:uction)?|release|v?\d[\d.x]*)$/;
const SERVER_URL = /^(?!file:)[^/]+:/;

/** Returns the branches into which a pull request could go, or `tip` for a repository that has none. Rejects when a clone has left them out. */
export async function findDefaultBranches(
  checkout: UserCheckout,
  tip: string | undefined,
): Promise<string[]> {
  if (tip === undefined) return [];
  const ask = (...args: string[]) => checkout.run(args, { accept: [0, 1, 128] });
  const [refs, remotes, current] = await Promise.all([
    checkout.readRefs(),
    listRemotes(checkout),
    ask('branch', '--show-current'),
  ]);
  const found: string[] = [];
  const doubtful: string[] = [];
  for (const remote of remotes) {
    const prefix = `refs/remotes/${remote}/`;
    const first = (names: string[]) =>
      names
        .filter((name) => refs.has(prefix + name))
        .slice(0, 1)
        .map((name) => `${remote}/${name}`);
    const head = (await ask('symbolic-ref', '--quiet', `${prefix}HEAD`)).slice(prefix.length);
    // The HEAD of a folder is whatever is checked out there, which can be the change itself.
    const isOwn = current === '' ? refs.get(prefix + head) === tip : current === head;
    const isDefault =
      !isOwn || LONG_LIVED.test(head) || SERVER_URL.test(await ask('config', `remote.${remote}.url`));
    found.push(...first(isDefault ? [head, ...USUAL_NAMES] : USUAL_NAMES));
    if (found.length === 0 && (await ask('config', `remote.${remote}.fetch`)).includes('*'))
      doubtful.push(...first(LONG_LIVED.test(current) ? [head, current] : [head]));
  }
  const local = USUAL_NAMES.filter((name) => refs.has(`refs/heads/${name}`)).slice(0, 1);
  const best = [found, local, doubtful].find((names) => names.length > 0);
  if (best !== undefined) return best;
  const isShallow = (await checkout.readState('shallow')).length > 0;
  const has = (prefix: string) => refs.keys().some((name) => name.startsWith(prefix));
  if (!isShallow && has('refs/heads/') && !has('refs/remotes/')) return [tip];
  const [remote] = (await ask('remote')).match(/.+/g) ?? ['origin'];
  throw new InvalidInput(
    `The base is missing: this clone has no default branch. If that is main, run \`git fetch ${isShallow ? '--unshallow ' : ''}${remote} main:refs/remotes/${remote}/main\`. Or name a base with --base: \`--base HEAD\` takes only the uncommitted changes.`,
  );
}

/** `origin` is always first, because CI can fetch its branches without configuring it. */
export async function listRemotes(checkout: UserCheckout): Promise<Set<string>> {
  return new Set(`origin\n${await checkout.run(['remote'])}`.match(/.+/g));
}
