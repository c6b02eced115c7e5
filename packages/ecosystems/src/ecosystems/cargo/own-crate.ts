/** Code imports its own crate as `crate`, `super` or `self`. A test imports the package `my-shop` as `my_shop`. */
export function isOwnCrate(name: string, before: ReadonlyMap<string, string>): boolean {
  if (['crate', 'super', 'self'].includes(name)) return true;
  return before
    .entries()
    .some(
      ([path, text]) => path.endsWith('Cargo.toml') && text.replaceAll('-', '_').includes(`name = "${name}"`),
    );
}
