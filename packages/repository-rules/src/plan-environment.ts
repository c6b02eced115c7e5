import { type EnvironmentPlan, type RepositoryFiles } from './plan.ts';
import { type RulesFile } from './file/rules-file.ts';

const NAME_CHARACTERS_MAX = 80;

/** The files whose texts `planEnvironment` needs. */
export function filesToRead(_paths: readonly string[]): readonly string[] {
  return [];
}

/** What the file sets, completed by what the other files of the repository show. */
export function planEnvironment(file: RulesFile, _files: RepositoryFiles): EnvironmentPlan {
  return {
    tools: (file.tools ?? []).map((tool) =>
      typeof tool === 'string'
        ? { spec: tool, isGuessed: false }
        : {
            spec: tool.package,
            isGuessed: false,
            ...(tool.unless === undefined ? {} : { probe: tool.unless }),
          },
    ),
    install: !file.install
      ? undefined
      : typeof file.install === 'string'
        ? { run: file.install, key: ['**'], isGuessed: false }
        : { run: file.install.run, key: [file.install.key ?? '**'].flat(), isGuessed: false },
    services: Object.entries(file.services).map(([name, service]) => ({ name, ...service })),
    setup: !file.setup ? undefined : { run: file.setup, isGuessed: false },
    checks: (file.checks ?? []).map((check) => ({
      ...(typeof check === 'string'
        ? { name: nameOf(check), run: check }
        : { name: check.name, run: check.run }),
      reports: typeof check === 'string' ? [] : [check.report ?? []].flat(),
      isGuessed: false,
    })),
    env: file.env,
    path: file.path ?? [],
    secrets: file.secrets,
    image: file.image,
    recognised: [],
  };
}

/** The text of `.whoosh.yaml` with the guessed steps of a plan. Undefined when there is nothing to add. */
export function proposedRulesFile(_source: string | undefined, _plan: EnvironmentPlan): string | undefined {
  return undefined;
}

function nameOf(command: string): string {
  const line = command.trim().split('\n')[0] ?? '';
  return line.length > NAME_CHARACTERS_MAX ? `${line.slice(0, NAME_CHARACTERS_MAX - 1)}…` : line;
}
