/**
 * Puts read-only folders below a sandbox's own one, with overlayfs. Bubblewrap's `--overlay` is not used, because it lacks the option
 * `volatile`: each end of a sandbox would write all pending data of the file system to the disk. This needs Linux 5.11 and util-linux.
 */
import { execFile } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { mkdir, mkdtemp } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { deleteFolder } from '@whoosh/lifecycle';
import { type SandboxFiles } from '../backend.ts';

const OPTIONS = 'upperdir=upper,workdir=work,userxattr,volatile,index=off,xino=off';
const MOUNT = 'mount -n -t overlay -o "$0" overlay upper && cd / && exec "$@"';
const PROBE_TIMEOUT_MS = 10_000;

export type CommandLine = readonly [program: string, ...args: string[]];

export const UNSHARE: CommandLine = ['/usr/bin/unshare', '--user', '--map-root-user', '--mount'];
const WITH_BUBBLEWRAP = '--unshare-user --uid 0 --gid 0 --cap-add ALL --die-with-parent --dev-bind / /';

/**
 * The mount covers the first writable folder, in a namespace that only this command has. Killing the process also ends the command.
 *
 * @param mounter starts a command that may mount in a namespace of its own
 */
export function withLayers(
  command: CommandLine,
  { layers, writable: [root = ''], folder }: Pick<SandboxFiles, 'layers' | 'writable' | 'folder'>,
  mounter: CommandLine,
): { readonly command: CommandLine; readonly cwd: string } {
  if (layers.length === 0) return { command, cwd: '/' };
  // The options of a mount cannot have all characters of a path, so they name links.
  const cwd = join(folder, 'layers');
  mkdirSync(join(cwd, 'work'), { recursive: true });
  symlinkSync(resolve(root), join(cwd, 'upper'));
  for (const [index, layer] of layers.entries()) symlinkSync(resolve(layer), join(cwd, String(index)));
  const options = `lowerdir=${[...layers.keys()].toReversed().join(':')},${OPTIONS}`;
  return { command: [...mounter, '/bin/sh', '-c', MOUNT, options, ...command], cwd };
}

/** Ubuntu's AppArmor allows a user namespace only to programs with a profile. Bubblewrap has one wherever sandboxes work, but costs a further process. */
export async function findMounter(bubblewrap: string, parent: string): Promise<CommandLine | undefined> {
  for (const mounter of [UNSHARE, [bubblewrap, ...WITH_BUBBLEWRAP.split(' ')] as const])
    if (await canMount(mounter, bubblewrap, parent)) return mounter;
  return undefined;
}

/** Tries it, because the kernel, the file system and AppArmor can each refuse a mount, or the removal of a layer's folder. */
async function canMount(mounter: CommandLine, bubblewrap: string, parent: string): Promise<boolean> {
  await using resources = new AsyncDisposableStack();
  try {
    await mkdir(parent, { recursive: true, mode: 0o700 });
    const folder = resources.adopt(await mkdtemp(`${parent}/`), deleteFolder);
    const [own, layer] = [join(folder, 'own'), join(folder, 'layer')];
    await Promise.all([mkdir(own), mkdir(join(layer, 'a/b'), { recursive: true })]);
    const replace = ['/bin/sh', '-c', 'cd "$0" && rm -r a && mkdir a && test ! -e a/b', resolve(own)];
    const plain: CommandLine = [bubblewrap, '--unshare-user', '--bind', '/', '/', ...replace];
    const { command, cwd } = withLayers(plain, { layers: [layer], writable: [own], folder }, mounter);
    await promisify(execFile)(command[0], command.slice(1), { cwd, env: {}, timeout: PROBE_TIMEOUT_MS });
    return true;
  } catch {
    return false;
  }
}
