import { type Reference, resolveFrom } from '../references.ts';

/** Matches `import shop.cart` and `from ..shop import cart`. */
const IMPORT = /^\s*(?:lazy )?(?:from (\.*)([\w.]*) )?import (.+)/;

/** Each imported name can be a module. An absolute import begins at the root of the repository, in `src` or in `lib`. */
export function imports({ path, line }: Reference, module: string): boolean {
  const [, dots = '', from = '', names = ''] = IMPORT.exec(line) ?? [];
  return ['', ...(names.match(/[\w.]+/g) ?? [])].some((name) => {
    const relative = `${from}/${name}`.replaceAll('.', '/');
    const found =
      dots === '' ? resolveFrom('', relative) : resolveFrom(path, '../'.repeat(dots.length - 1) + relative);
    return [found, `src/${found}`, `lib/${found}`].includes(module);
  });
}
