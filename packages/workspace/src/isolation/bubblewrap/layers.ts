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

interface Launch {
  readonly program: string;
  readonly args: readonly string[];
  readonly cwd: string;
}

/** Starts a command that may mount in a namespace of its own. */
export type Mounter = Omit<Launch, 'cwd'>;

export const UNSHARE: Mounter = {
  program: '/usr/bin/unshare',
  args: ['--user', '--map-root-user', '--mount'],
};
const WITH_BUBBLEWRAP = '--unshare-user --uid 0 --gid 0 --cap-add ALL --die-with-parent --dev-bind / /'.split(
  ' ',
);

/** The mount covers the first writable folder, in a namespace that only this launch has. Killing the process also ends the launch. */
export function withLayers(
  launch: Launch,
  { layers, writable: [root = ''], folder }: Pick<SandboxFiles, 'layers' | 'writable' | 'folder'>,
  mounter: Mounter,
): Launch {
  if (layers.length === 0) return launch;
  // The options of a mount cannot have all characters of a path, so they name links.
  const cwd = join(folder, 'layers');
  mkdirSync(join(cwd, 'work'), { recursive: true });
  symlinkSync(resolve(root), join(cwd, 'upper'));
  for (const [index, layer] of layers.entries()) symlinkSync(resolve(layer), join(cwd, String(index)));
  const options = `lowerdir=${[...layers.keys()].toReversed().join(':')},${OPTIONS}`;
  const shell = ['/bin/sh', '-c', MOUNT, options, launch.program, ...launch.args];
  return { program: mounter.program, args: [...mounter.args, ...shell], cwd };
}

/** Ubuntu's AppArmor allows a user namespace only to programs with a profile. Bubblewrap has one wherever sandboxes work, but costs a further process. */
export async function findMounter(bubblewrap: string, parent: string): Promise<Mounter | undefined> {
  for (const mounter of [UNSHARE, { program: bubblewrap, args: WITH_BUBBLEWRAP }])
    if (await canMount(mounter, bubblewrap, parent)) return mounter;
  return undefined;
}

/** Tries it, because the kernel, the file system and AppArmor can each refuse a mount, or the removal of a layer's folder. */
async function canMount(mounter: Mounter, bubblewrap: string, parent: string): Promise<boolean> {
  await using resources = new AsyncDisposableStack();
  try {
    await mkdir(parent, { recursive: true, mode: 0o700 });
    const folder = resources.adopt(await mkdtemp(`${parent}/`), deleteFolder);
    const [own, layer] = [join(folder, 'own'), join(folder, 'layer')];
    await Promise.all([mkdir(own), mkdir(join(layer, 'a/b'), { recursive: true })]);
    const replace = ['/bin/sh', '-c', 'cd "$0" && rm -r a && mkdir a && test ! -e a/b', resolve(own)];
    const { program, args, cwd } = withLayers(
      { program: bubblewrap, args: ['--unshare-user', '--bind', '/', '/', ...replace], cwd: '/' },
      { layers: [layer], writable: [own], folder },
      mounter,
    );
    await promisify(execFile)(program, args, { cwd, env: {}, timeout: PROBE_TIMEOUT_MS });
    return true;
  } catch {
    return false;
  }
}
