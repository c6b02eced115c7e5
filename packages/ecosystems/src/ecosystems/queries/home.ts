import { type BuildCacheFacts, type HomeLayer, type VariableContext, type Variables } from '../ecosystem.ts';
import { collectFacts } from '../list.ts';

/** The folders of a home folder that belong on the PATH. */
export const HOME_PATH: readonly string[] = ['.local/bin', ...collectFacts((it) => it.home?.path).toSorted()];
export const EXTENDED_VARIABLES: readonly string[] = collectFacts((it) => it.home?.extended);
export const INSTALLED_IN_HOME: readonly string[] = [
  '.local/bin',
  '.local/lib',
  ...collectFacts((it) => it.home?.installed),
];
export const READ_ONLY_IN_HOME: readonly string[] = collectFacts((it) => it.home?.readOnly);
export const HOME_FILES = collectFacts((it) => Object.entries(it.home?.files ?? {}));
export const BUILD_CACHES: readonly BuildCacheFacts[] = collectFacts((it) => it.buildCaches);
export const INSTALL_INPUTS = collectFacts((it) => it.installInput);
export const HOME_LAYERS: readonly HomeLayer[] = collectFacts((it) => it.home?.layer);

/** Returns the variables that send global installs into this home folder, also for a program with another HOME. */
export function installFolders(home: string): Variables {
  const folders = collectFacts((it) => Object.entries(it.home?.folders ?? {}));
  return Object.fromEntries(folders.map(([name, folder]) => [name, `${home}/${folder}`]));
}

export function derivedVariables(context: VariableContext): Variables {
  return Object.fromEntries(collectFacts((it) => Object.entries(it.home?.derive?.(context) ?? {})));
}

export const MEND_TOOLS: string = collectFacts((it) => it.home?.mend).join('\n');

export function correctActivation(variables: Variables, has: (path: string) => boolean): Variables {
  const ignored = collectFacts((it) => it.home?.notActivated);
  return Object.fromEntries([
    ...collectFacts((it) => Object.entries(it.home?.activate?.(has) ?? {})),
    ...Object.entries(variables).filter(([name]) => !ignored.includes(name)),
  ]);
}

/** Returns the folder of the toolchain that the variables of an activation name. */
export function activatedToolchain(activated: Variables): string | undefined {
  return collectFacts((it) => it.home?.toolchainVariable).flatMap((name) => activated[name] ?? [])[0];
}
