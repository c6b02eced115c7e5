import { type Ecosystem } from '../project.ts';
import { anyVersion } from '../tool-needs.ts';

export const make: Ecosystem = {
  reads: /^(GNUm|M|m)akefile$/,
  recognise(folder) {
    const evidence = folder.find('GNUmakefile', 'makefile', 'Makefile');
    if (evidence === undefined) return undefined;
    // A rule counts when it has prerequisites or a recipe. `test := x` and `test: X = y` set variables.
    const rules = folder
      .text(evidence)
      .matchAll(/^([\w][^:=#\n]*)::?(?![:=])([^=#\n]*)(?:#.*)?$(\n(?:#.*\n|\n)*\t)?/gm);
    const targets = [...rules].flatMap(([, names = '', prerequisites = '', recipe]) =>
      prerequisites.trim() !== '' || recipe !== undefined ? names.trim().split(/\s+/) : [],
    );
    const target = ['test', 'tests', 'check'].find((name) => targets.includes(name));
    if (target === undefined) return undefined;
    const has = (pattern: RegExp): boolean => folder.paths.some((path) => pattern.test(path));
    return {
      name: 'make',
      evidence,
      tools: [
        anyVersion('make'),
        ...(has(/\.c$/) ? [anyVersion('c-compiler')] : []),
        ...(has(/\.(cc|cpp|cxx)$/) ? [anyVersion('cxx-compiler')] : []),
      ],
      checks: [{ name: `make ${target}`, run: `make --keep-going ${target}` }],
    };
  },
};
