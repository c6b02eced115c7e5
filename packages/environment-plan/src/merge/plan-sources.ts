/** Says which file each step of an environment plan comes from. */
import { type ToolNeed } from '@whoosh/ecosystems';
import { RULES_FILE, type RulesFile } from '@whoosh/repository-rules';
import { type StepSource } from '../plan/plan.ts';
import { type FoundProject } from '../facts/manifests/find-projects.ts';
import { inFolder } from '../repository/repository-folder.ts';

type Stage = StepSource['stage'];

export function withFile({ folder, evidence }: FoundProject, needs: readonly ToolNeed[]): ToolNeed[] {
  return needs.map((need) => ({ file: folder.pathOf(evidence), ...need }));
}

/** Lists the steps after the tools. A variable has only its name, because its value can be a password. */
export function listSources(
  file: RulesFile,
  projects: readonly FoundProject[],
  installed: readonly FoundProject[],
): StepSource[] {
  const variables = new Map(
    projects.flatMap(({ env = {}, folder, evidence }) =>
      Object.keys(env).map((name) => [name, folder.pathOf(evidence)]),
    ),
  );
  for (const name of [...Object.keys(file.env), ...file.secrets]) variables.delete(name);
  return [
    ...installed.flatMap((project) => guessed('install', project, project.install?.steps)),
    ...declared('install', file.install ? [file.install] : []),
    ...declared('services', Object.keys(file.services)),
    ...[...variables].map(([text, path]): StepSource => ({ stage: 'env', text, file: path })),
    ...declared('env', Object.keys(file.env)),
    ...(file.setup === false ? [] : installed.flatMap((project) => guessed('setup', project, project.setup))),
    ...declared('setup', file.setup ? [file.setup] : []),
    ...(file.checks === undefined
      ? projects.flatMap((project) =>
          project.checks.flatMap((it) => guessed('checks', project, [it.run], it.file)),
        )
      : declared('checks', file.checks)),
  ];
}

function declared(stage: Stage, steps: readonly (string | { readonly run: string })[]): StepSource[] {
  return steps.map((step) => ({ stage, text: typeof step === 'string' ? step : step.run, file: RULES_FILE }));
}

/** Consecutive steps from one file become one line. */
function guessed(
  stage: Stage,
  { folder, evidence, stepFiles }: FoundProject,
  steps: readonly string[] = [],
  usual: string = folder.pathOf(evidence),
): StepSource[] {
  const lines: { file: string; commands: string[] }[] = [];
  for (const step of steps) {
    const [file, last] = [stepFiles?.[step] ?? usual, lines.at(-1)];
    if (last?.file === file) last.commands.push(step);
    else lines.push({ file, commands: [step] });
  }
  return lines.map(({ file, commands }) => ({ stage, text: inFolder(folder, commands.join(' && ')), file }));
}
