/** Finds the files of this machine that programs need, and no others. */
import {
  existsSync,
  globSync,
  lstatSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { MACHINE } from '@whoosh/ecosystems';
import { isInside } from '../backend.ts';
import { type Mount } from './domain/mounts.ts';

const TOP = ['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/nix/store', '/snap'];
/** Other files of `/etc` can hold keys and passwords. */
const IN_ETC =
  /^(?:alternatives|ld\.so\.\w+|ld-musl.*|localtime|timezone|os-release|debian_version|protocols|services|mime\.types|fonts|chromium(?:\.d)?|crypto-policies|ca-certificates|terminfo)$/;
const CERTIFICATES = [
  'ssl/certs',
  'ssl/cert.pem',
  'ssl/ca-bundle.pem',
  'ssl/openssl.cnf',
  'pki/ca-trust',
  'pki/tls/certs',
  'pki/tls/cert.pem',
  'pki/tls/openssl.cnf',
];
/** Matches the program in a line such as `exec /opt/gcc/bin/gcc "$@"`. */
const WRAPPED = /^\s*exec\s+(?:(["'])(\/.+?)\1|(\/\S+))/gm;
const WRAPPER_BYTES_MAX = 2_048;

export interface MachineFiles {
  readonly mounts: readonly Mount[];
  readonly links: ReadonlyMap<string, string>;
}

export interface Wanted {
  /** The folders of the PATH. */
  readonly path: readonly string[];
  readonly programs: readonly string[];
  /** Other files and folders. */
  readonly paths: readonly string[];
  /** The operator's certificates, as files and folders. */
  readonly certificates?: readonly string[];
  /** A sandbox has only the wanted parts of these folders. */
  readonly privateFolders: readonly string[];
}

/**
 * Starts with the system's folders. Each folder of the PATH, and each wanted, linked or wrapped program, adds the installation around it. A folder that
 * contains a private one is never added.
 */
export function findMachineFiles(wanted: Wanted): MachineFiles {
  const { path, programs, paths, certificates = [], privateFolders } = wanted;
  const links = new Map(TOP.filter(isLink).map((each) => [each, readlinkSync(each)]));
  const named = readdirSync('/etc').filter((name) => IN_ETC.test(name));
  const inEtc = [...named, ...CERTIFICATES, ...globSync(MACHINE.etc, { cwd: '/etc' })];
  const system = [...TOP, ...inEtc.map((name) => `/etc/${name}`)].filter((each) => existsSync(each));
  const folders = existing(path).filter((folder) => statSync(folder).isDirectory());
  const started = [...new Set(folders.map((folder) => realpathSync.native(folder)))].flatMap((folder) =>
    readdirSync(folder).flatMap((name) => programsBehind(join(folder, name))),
  );
  const files = existing([...programs, ...started]).filter((file) => statSync(file).isFile());
  const installed = [
    ...folders.filter((folder) => !isInTop(folder)).flatMap(installationOf),
    ...files.flatMap((file) => [file, ...(isInInstallation(file) ? installationOf(dirname(file)) : [])]),
  ];
  // One installation can build on another, as a virtual environment does.
  const underlying = existing(
    existing([...installed, ...paths]).flatMap((cwd) =>
      globSync(MACHINE.installationLinks, { cwd, followSymlinks: true }).map((link) => join(cwd, link)),
    ),
  ).flatMap((file) => installationOf(dirname(file)));
  const hidden = existing(privateFolders);
  const trusted = linkTargets([...CERTIFICATES.map((name) => `/etc/${name}`), ...certificates]);
  const shown = existing([...installed, ...underlying, ...paths, ...certificates, ...trusted]).filter(
    (each) => !hidden.some((folder) => isInside(folder, each)),
  );
  const mounts = [
    ...[...system, ...shown].map((each): Mount => ({ path: each, access: 'read' })),
    ...hidden.filter((each) => each !== '/').map((each): Mount => ({ path: each, access: 'hide' })),
  ];
  return { links, mounts };
}

/** Some installers put only a link or a short script on the PATH. Returns what it starts outside of the system's folders. */
function programsBehind(file: string): string[] {
  try {
    const stats = statSync(file);
    const text = stats.isFile() && stats.size <= WRAPPER_BYTES_MAX ? readFileSync(file, 'utf8') : '';
    const wrapped = text.startsWith('#!')
      ? [...text.matchAll(WRAPPED)].flatMap((match) => match[2] ?? match[3] ?? [])
      : [];
    const linked = isLink(file) ? [resolve(dirname(file), readlinkSync(file))] : [];
    return [...linked, ...wrapped].filter((each) => existsSync(each) && !isInTop(realpathSync.native(each)));
  } catch {
    // The link is broken, or the user may not read the file. Then it does not run outside of a sandbox either.
    return [];
  }
}

/**
 * The files that the links in these folders lead to. A folder keeps its links in a sandbox, and NixOS, for example, links
 * `/etc/ssl/certs/ca-bundle.crt` to `/etc/static/ssl/certs/ca-bundle.crt`.
 */
function linkTargets(paths: readonly string[]): string[] {
  const links = new Set(
    existing(paths)
      .flatMap((path) => globSync('*', { cwd: path }).map((name) => join(path, name)))
      .filter(isLink),
  );
  const targets: string[] = [];
  // The loop also visits what it adds, and the set ends a circle of links.
  for (const link of links) {
    const target = resolve(dirname(link), readlinkSync(link));
    if (!existsSync(target) || !statSync(target).isFile()) continue;
    if (!isInTop(target) && dirname(target) !== dirname(link)) targets.push(target);
    if (isLink(target)) links.add(target);
  }
  return targets;
}

function isInTop(path: string): boolean {
  return TOP.some((top) => isInside(path, top));
}

function isInstallationFolder(name: string): boolean {
  return MACHINE.installationFolders.includes(name);
}

function isInInstallation(file: string): boolean {
  return basename(dirname(file)) === 'bin' || file.split('/').slice(0, -2).some(isInstallationFolder);
}

/** A folder such as `~/.local` also holds private files, so only the folders with programs and libraries count. */
function installationOf(folder: string): string[] {
  const names = folder.split('/');
  const at = names.findIndex(isInstallationFolder);
  if (at !== -1) return [names.slice(0, at + 1).join('/')];
  if (basename(folder) !== 'bin') return [folder];
  const prefix = dirname(folder);
  if (MACHINE.installationSigns.some((name) => existsSync(join(prefix, name)))) return [prefix];
  return ['bin', 'lib', 'lib64', 'libexec', 'include'].map((name) => join(prefix, name));
}

/** Each path as it is given, and as it really is. */
function existing(paths: readonly string[]): string[] {
  const found = [...new Set(paths)].filter((path) => isAbsolute(path) && existsSync(path));
  return [...new Set(found.flatMap((path) => [join(path, '.'), realpathSync.native(path)]))];
}

function isLink(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}
