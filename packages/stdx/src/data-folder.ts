/** Returns the folder in which `whoosh up` keeps data, settings and downloaded programs. `WHOOSH_HOME` can make it a relative path. */
export function chooseDataFolder(
  env: Readonly<Record<string, string | undefined>>,
  platform: string,
  findHome: () => string,
): string {
  const { WHOOSH_HOME: own, XDG_DATA_HOME: shared = '' } = env;
  const home = env['HOME'] || findHome();
  if (own) return own.replace(/^~(?=\/|$)/, () => home);
  // The XDG specification says to ignore a relative path.
  if (shared.startsWith('/')) return `${shared}/whoosh`;
  return `${home}/${platform === 'darwin' ? 'Library/Application Support' : '.local/share'}/whoosh`;
}
