import { type Author } from '@whoosh/workspace/domain';

export interface GitAccess {
  readonly author: Author;
  /** The addresses of Gitea. Git uses `relayUrl` in their place. */
  readonly serverUrls: readonly string[];
  readonly relayUrl: string;
  readonly hasLfs: boolean;
}

type Section = readonly [name: string, ...values: (readonly [key: string, value: string])[]];

/** The global settings of git for all repositories of a round. They are in no checkout. */
export function globalConfig({ author, serverUrls, relayUrl, hasLfs }: GitAccess): string {
  const lfs: Section[] = [
    [
      'filter "lfs"',
      ['clean', 'git-lfs clean -- %f'],
      ['smudge', 'git-lfs smudge -- %f'],
      ['process', 'git-lfs filter-process'],
      ['required', 'true'],
    ],
    // A file that Gitea has lost stays a pointer, and the result names it.
    ['lfs', ['skipdownloaderrors', 'true'], ['locksverify', 'false']],
  ];
  return textOf([
    ['user', ['name', author.name], ['email', author.email]],
    [`url ${quoted(relayUrl)}`, ...serverUrls.map((url) => ['insteadOf', url] as const)],
    [`http ${quoted(relayUrl)}`, ['proxy', '']],
    ...(hasLfs ? lfs : []),
  ]);
}

export interface Origin {
  readonly url: string;
  /** In a partial clone, git fetches the contents of old files when it needs them. */
  readonly isPartial: boolean;
}

/** The settings of one repository. With `lfsFolder`, it has a working tree. */
export function localConfig({ url, isPartial }: Origin, lfsFolder?: string): string {
  const partial = [
    ['promisor', 'true'],
    ['partialclonefilter', 'blob:none'],
  ] as const;
  const sections: Section[] = [
    [
      'remote "origin"',
      ['url', url],
      ['fetch', '+refs/heads/*:refs/remotes/origin/*'],
      ...(isPartial ? partial : []),
    ],
    ['gc', ['auto', '0']],
    ['maintenance', ['auto', 'false']],
  ];
  return textOf(lfsFolder === undefined ? sections : [...sections, ['lfs', ['storage', lfsFolder]]]);
}

function textOf(sections: readonly Section[]): string {
  const lines = sections.flatMap(([name, ...values]) => [
    `[${name}]`,
    ...values.map(([key, value]) => `\t${key} = ${quoted(value)}`),
  ]);
  return `${lines.join('\n')}\n`;
}

function quoted(value: string): string {
  return `"${value.replaceAll(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`;
}
