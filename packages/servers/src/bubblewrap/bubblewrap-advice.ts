/** Says why bubblewrap cannot start on this machine, and what helps. */

/** @param read returns the trimmed text of a file, or undefined when it is missing */
export function bubblewrapAdvice(program: string, read: (path: string) => string | undefined): string {
  const container = read('/run/systemd/container');
  // A container shows the kernel settings of its host, and cannot change them.
  if (container?.startsWith('lxc') || read('/dev/.lxc-boot-id') !== undefined)
    return 'This LXC container needs nesting. On its host, turn on the feature `nesting=1` (Proxmox), or set `security.nesting=true` (Incus, LXD). Then restart the container.';
  if ((read('/.dockerenv') ?? read('/run/.containerenv')) !== undefined)
    return 'A container of Docker or Podman does not allow it by default. Run WHOOSH outside of the container, or with Docker Compose or Docker Swarm.';
  const sysctl = (name: string) => read(`/proc/sys/${name.replace('.', '/')}`);
  const needed = { 'user.max_user_namespaces': 15_000, 'kernel.unprivileged_userns_clone': 1 };
  const off = Object.entries(needed).filter(([name]) => sysctl(name) === '0');
  if (off.length > 0)
    return `User namespaces are off. As root, run \`sysctl ${off.map((each) => each.join('=')).join(' ')}\`, and keep that in a file in /etc/sysctl.d.`;
  if (sysctl('kernel.apparmor_restrict_unprivileged_userns') === '1')
    return `AppArmor must allow it. As root, write \`profile whoosh-bwrap ${program} flags=(unconfined) { userns, }\` after the line \`abi <abi/4.0>,\` into /etc/apparmor.d/whoosh-bwrap, and run \`systemctl reload apparmor\`.`;
  return 'WHOOSH has found no cause. The sandbox needs user namespaces and a new /proc, which a container without nesting, SELinux or the restrictions of a systemd unit can forbid.';
}
