import { join } from 'node:path';
import { type work } from '@whoosh/contracts';
import { type Checks, type ChecksOptions } from './types.ts';

export function createChecks({ plan, environment, source, folder }: ChecksOptions): Checks {
  const runOn = async (commit: string): Promise<work.CheckResult[]> => {
    const checkout = join(folder, 'checkout');
    await source.checkOut(checkout, commit);
    await using workspace = await environment.open({ checkout, home: join(folder, 'home') });
    const results: work.CheckResult[] = [];
    for (const { name, run } of plan.checks) {
      const { exitCode, output } = await workspace.run(name, run);
      results.push({ name, status: exitCode === 0 ? 'passed' : 'failed', exit_code: exitCode, output });
    }
    return results;
  };
  return {
    run: async ({ head }) => ({
      results: plan.checks.length === 0 ? [] : await runOn(head),
      notices: [],
      hasStoppedBackground: false,
    }),
  };
}
