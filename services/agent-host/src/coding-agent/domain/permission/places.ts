import { isWithin, resolvePath } from '@whoosh/stdx';

/** What the policy needs to know about the file system. All paths are absolute. */
export interface Disk {
  exists(path: string): boolean;
  /** Undefined when the path is no symbolic link. */
  linkTarget(path: string): string | undefined;
  glob(pattern: string): readonly string[];
}

/** What one coding agent may use. */
export interface Scope {
  readonly checkout: string;
  /** The agent's other folders, such as its home folder. */
  readonly folders: readonly string[];
  /** The agent may read and run the files in these folders, such as toolchains. */
  readonly readableFolders?: readonly string[];
  /** The agent's environment. With the operator's login, `HOME` is not one of its folders. */
  readonly variables: Readonly<Record<string, string>>;
  /** A sandbox keeps it from all other files and hosts, so paths and commands need no check. */
  readonly isConfined?: boolean;
  readonly canSearchWeb: boolean;
  readonly mcpServers: readonly string[];
  /** The repository's settings add folders to each search that names no folder. */
  readonly hasWideSearch?: boolean;
  /** The agent may neither write files nor run programs, apart from a few that read. */
  readonly onlyReads?: boolean;
  readonly disk: Disk;
}

export type Access = 'run' | 'read' | 'write';

/** The limit of Linux. */
const LINKS_MAX = 40;
const DEVICES =
  /^\/dev\/(?:null|zero|u?random|tty|std(?:in|out|err)|fd\/\d+|tcp\/(?:localhost|127\.0\.0\.1)\/\d+)$/;
/** Installed programs, and facts about the machine that build tools read. */
const SYSTEM = [
  '/usr /bin /sbin /lib /lib64 /nix/store /opt/homebrew /Library/Developer',
  '/etc/alternatives /etc/os-release /etc/ssl/certs /proc/cpuinfo /proc/meminfo /proc/version',
].flatMap((line) => line.split(' '));

/** Makes a path absolute. `..` stays, because its meaning depends on symbolic links. */
export function absolute(folder: string, path: string): string {
  return path.startsWith('/') ? path : `${folder}/${path}`;
}

export function expandHome(path: string, { variables }: Scope): string {
  if (/^~[a-z_][\w-]*\//.test(path)) return `/home/${path.slice(1)}`;
  return path.replace(/^~(?=\/|$)/, () => variables['HOME'] ?? '/');
}

/** Follows symbolic links as the kernel does, also when the file does not exist yet. */
export function realPath(path: string, disk: Disk): string {
  const rest = path.split('/').reverse();
  let real = '/';
  let links = 0;
  for (let part = rest.pop(); part !== undefined; part = rest.pop()) {
    const next = resolvePath(real, part);
    const target = links < LINKS_MAX ? disk.linkTarget(next) : undefined;
    if (target === undefined) real = next;
    else {
      links += 1;
      if (target.startsWith('/')) real = '/';
      rest.push(...target.split('/').reverse());
    }
  }
  return real;
}

/** Returns why the agent may not use this absolute path. */
export function pathProblem(path: string, access: Access, scope: Scope): string | undefined {
  const { checkout, folders, variables, disk } = scope;
  const written = resolvePath('/', path);
  if (DEVICES.test(written)) return undefined;
  const real = realPath(path, disk);
  const own = [checkout, ...folders].map((folder) => realPath(folder, disk));
  const isOwn = (one: string): boolean => own.some((folder) => isWithin(one, folder));
  if (isOwn(real) || real === '/dev/null') return undefined;
  if (access === 'write') return `${real} is outside the checkout`;
  const programs = (variables['PATH'] ?? '').split(':').filter((folder) => folder.startsWith('/'));
  // A folder above the checkout also holds the folders of other tasks.
  const shared = [...SYSTEM, ...programs, ...(scope.readableFolders ?? [])]
    .map((folder) => realPath(folder, disk))
    .filter((folder) => !isWithin(realPath(checkout, disk), folder));
  // Programs are often links: from the PATH into a package, or from a virtual environment to the installed interpreter.
  const link = resolvePath(realPath(path.replace(/[^/]*$/, ''), disk), path.split('/').at(-1) ?? '');
  const isShared = shared.some((folder) => isWithin(real, folder) || isWithin(link, folder));
  return isShared || (access === 'run' && isOwn(link)) ? undefined : `${real} is outside the checkout`;
}

/** The same for a path that may be a glob. */
export function globProblem(pattern: string, access: Access, scope: Scope): string | undefined {
  // A search of all levels could take minutes, and shells do not follow links in it.
  const matches = /[*?[{]/.test(pattern) ? scope.disk.glob(pattern.replaceAll(/\*{2,}/g, '*')) : [];
  return firstProblem([pattern, ...matches], (path) => pathProblem(path, access, scope));
}

export function firstProblem<T>(
  items: Iterable<T>,
  problemOf: (item: T) => string | undefined,
): string | undefined {
  for (const item of items) {
    const problem = problemOf(item);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
