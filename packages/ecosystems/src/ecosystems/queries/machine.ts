import { withoutLogins } from '../common/settings.ts';
import { collectFacts } from '../list.ts';

/** The facts of all ecosystems about the operator's machine. `MachineFacts` explains each. */
export const MACHINE = {
  toolchains: collectFacts((it) => it.machine?.toolchains),
  foldersInHome: collectFacts((it) => Object.entries(it.machine?.foldersInHome ?? {})),
  defaults: Object.fromEntries(collectFacts((it) => Object.entries(it.machine?.defaults ?? {}))),
  checkoutVariables: collectFacts((it) => it.machine?.checkoutVariables),
  settings: collectFacts((it) => it.machine?.settings),
  logins: collectFacts((it) => it.machine?.logins),
  mainPrograms: collectFacts((it) => it.machine?.mainProgram),
  bindingPrograms: collectFacts((it) => (it.machine?.bindsInstalls ? it.machine.mainProgram : undefined)),
  etc: collectFacts((it) => it.machine?.etc),
  installationSigns: collectFacts((it) => it.machine?.installationSigns),
  installationLinks: collectFacts((it) => it.machine?.installationLinks),
  installationFolders: collectFacts((it) => it.machine?.installationFolder),
} as const;

const NAMES = new Set([...MACHINE.toolchains, ...collectFacts((it) => it.machine?.variables)]);

/** Returns the variables of the operator's shell that make its programs work, without logins in addresses. Any other may be a secret. */
export function machineVariables(env: Readonly<Record<string, string | undefined>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) =>
      value && (NAMES.has(name.toUpperCase()) || /^LC_[A-Z]+$/.test(name))
        ? [[name, withoutLogins(value)]]
        : [],
    ),
  );
}

/** Returns the files with certificates that a settings file names, as in `cafile=/etc/company.pem`. */
export function certificateFiles(settings: string): string[] {
  const named = settings.matchAll(/^(?:cafile|cert|cainfo)\s*[=:]\s*["']?(\/[^"'\r\n]+)/gm);
  return [...named].map(([, path = '']) => path.trim());
}
