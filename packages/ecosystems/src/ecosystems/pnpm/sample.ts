import { type Sample } from '../../sample.ts';
import { packageJsonSample } from '../node/sample-project.ts';

const packageManager = 'pnpm@10.18.0';

/** The project is one of two members, so the output of their scripts has prefixes. */
function workspaceSample(script: string, devDependencies: object = {}): Sample {
  const { base, test, fix, ...rest } = packageJsonSample('pnpm test');
  const inMember = (files: Sample['base']): Sample['base'] =>
    Object.fromEntries(Object.entries(files).map(([path, text]) => [`apps/cart/${path}`, text]));
  const root = {
    '.gitignore': 'node_modules\n.turbo\n',
    'package.json': JSON.stringify({
      name: 'shop',
      packageManager,
      scripts: { test: script },
      devDependencies,
    }),
    'pnpm-workspace.yaml': 'packages: [apps/*]\n',
    'turbo.json': '{"tasks": {"test": {}}}',
    'apps/web/package.json': '{"name": "web", "scripts": {"test": "echo none"}}',
  };
  return { ...rest, base: { ...root, ...inMember(base) }, test: inMember(test), fix: inMember(fix) };
}

export const SAMPLES: readonly Sample[] = [
  packageJsonSample('pnpm test', { packageManager }),
  workspaceSample('pnpm -r test'),
  workspaceSample('turbo run test', { turbo: '2.5.8' }),
];
