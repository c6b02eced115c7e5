import { type InstallInput } from '../ecosystem.ts';

const NO_INSTALL = /^(?:(?:cd|set|test|corepack enable)(?: [\w $=./'-]*)?|failed=\d|)$/;
/** Any other command could run or read any script. */
const PLAIN = /^(?:(?:npm|pnpm|yarn|bun) (?:ci|i|install)|yarn(?=(?: -\S+)*$))(?: [\w @^~=.:/'"+-]*)?$/;
const WITHOUT_HOOKS = / (?:-g|--global|--ignore-scripts|--skip-builds|--mode=skip-build)(?: (?!false)|$)/;
const HOOK = /^(?:(?:pre|post)?(?:install|prepare|dependencies)|prepublish|pnpm:.*)$/;
const RUNS_NO_SCRIPT = /^(?:husky(?: install)?|patch-package)$/;

export const installInput: InstallInput = {
  name: 'package.json',
  usedPart(text, command) {
    const steps = command
      .split(/&&|\|\||[\n;(){}]/)
      .map((step) => step.trim())
      .filter((step) => !NO_INSTALL.test(step));
    const { scripts = {}, ...rest } = JSON.parse(text) as { scripts?: Record<string, string> };
    const hooks = Object.entries(scripts).filter(([name]) => HOOK.test(name));
    const skipsHooks = steps.every((step) => WITHOUT_HOOKS.test(step));
    // Some versions of npm run `prepare` of a linked package in spite of `--ignore-scripts`.
    const isKnown = hooks.every(
      ([name, line]) => (skipsHooks && name !== 'prepare') || RUNS_NO_SCRIPT.test(line),
    );
    return isKnown && steps.every((step) => PLAIN.test(step)) ? JSON.stringify([rest, hooks]) : undefined;
  },
};
