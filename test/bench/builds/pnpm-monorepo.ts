import { type Project, TOOLS } from './project.ts';

const PNPM = 'pnpm@10.18.0';

const json = (value: object) => `${JSON.stringify(value, undefined, 2)}\n`;
const testFile = (name: string, entry: string, assertion: string) =>
  `import { expect, test } from 'vitest';\nimport { ${entry} } from '../src/index.js';\n\ntest('${name}', () => {\n  ${assertion};\n});\n`;

/** Other packages import the result of its build. */
function member(name: string, needs: readonly string[], source: string): Record<string, string> {
  return {
    [`packages/${name}/package.json`]: json({
      name: `@shop/${name}`,
      version: '1.0.0',
      type: 'module',
      exports: './dist/index.js',
      dependencies: Object.fromEntries(needs.map((other) => [`@shop/${other}`, 'workspace:*'])),
    }),
    [`packages/${name}/tsconfig.json`]: json({
      compilerOptions: {
        composite: true,
        strict: true,
        skipLibCheck: true,
        lib: ['es2022'],
        module: 'nodenext',
        rootDir: 'src',
        outDir: 'dist',
      },
      include: ['src'],
      references: needs.map((other) => ({ path: `../${other}` })),
    }),
    [`packages/${name}/src/index.ts`]: source,
  };
}

export const pnpmMonorepo: Project = {
  title: 'pnpm monorepo',
  description:
    'Three TypeScript packages are built with `tsc --build`, and tested with Vitest. By hand, the build runs before each suite, and once without the fix.',
  files: {
    '.gitignore': 'node_modules\ndist\n*.tsbuildinfo\n',
    'package.json': json({
      name: 'shop',
      private: true,
      packageManager: PNPM,
      scripts: { build: 'tsc --build packages/quotes', test: 'vitest run' },
      devDependencies: { typescript: '5.9.3', vitest: '3.2.4' },
    }),
    'pnpm-workspace.yaml': 'packages:\n  - packages/*\n',
    ...member('money', [], 'export const format = (euros: number): string => `${euros} EUR`;\n'),
    ...member('fees', [], 'export const FEE1: number = 0;\nexport const FEE2: number = 0;\n'),
    ...member(
      'quotes',
      ['money', 'fees'],
      `import { FEE1, FEE2 } from '@shop/fees';
import { format } from '@shop/money';

export const quote = (id: number) => ({ id, fee1: format(FEE1), fee2: format(FEE2) });
`,
    ),
    'packages/fees/test/whole.test.ts': testFile('charges whole euros', 'FEE1', 'expect(FEE1 % 1).toBe(0)'),
    'packages/money/test/format.test.ts': testFile(
      'names the currency',
      'format',
      `expect(format(2)).toBe('2 EUR')`,
    ),
    'packages/quotes/test/id.test.ts': testFile('has its id', 'quote', 'expect(quote(7).id).toBe(7)'),
  },
  prepare: `npm install --global --prefix ${TOOLS} ${PNPM}\npnpm install --no-frozen-lockfile`,
  source: 'packages/fees/src/index.ts',
  test: (fee) => ({
    path: `packages/quotes/test/fee${fee}.test.ts`,
    text: testFile(`charges fee ${fee}`, 'quote', `expect(quote(7).fee${fee}).toBe('5 EUR')`),
  }),
  build: 'pnpm run build',
  suite: 'pnpm test',
  only: (fee) => `pnpm test fee${fee}.test.ts`,
};
