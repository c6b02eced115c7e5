import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { toolEnvironment } from '../coding-agent/environment.ts';
import { runCommand } from '../work/run-command.ts';
import { type Environment, type EnvironmentOptions, type Step, type Workspace } from './types.ts';

export function createEnvironment(options: EnvironmentOptions): Environment {
  const { plan, run: mark, signal, timeoutMs, gitVariables } = options;
  const open: Environment['open'] = async ({ checkout, home }) => {
    await mkdir(join(home, 'tmp'), { recursive: true, mode: 0o700 });
    const variables = { ...toolEnvironment(home), ...gitVariables };
    const steps: Step[] = [];
    const run: Workspace['run'] = async (_name, line) => {
      const result = await runCommand(
        line,
        { folder: checkout, environment: variables, run: mark, signal },
        timeoutMs,
      );
      return { ...result, wholeOutput: result.output };
    };
    const refresh = async () => {
      if (plan.setup === undefined) return;
      const { exitCode, output } = await run('setup', plan.setup.run);
      steps[0] = {
        name: 'setup',
        ...plan.setup,
        status: exitCode === 0 ? 'passed' : 'failed',
        exitCode,
        output,
      };
    };
    await refresh();
    const nothing = () => Promise.resolve();
    const background = { countBackground: () => Promise.resolve(0), stopBackground: nothing };
    return {
      checkout,
      variables,
      readableFolders: [],
      steps,
      run,
      refresh,
      ...background,
      [Symbol.asyncDispose]: nothing,
    };
  };
  return { open, [Symbol.asyncDispose]: () => Promise.resolve() };
}
