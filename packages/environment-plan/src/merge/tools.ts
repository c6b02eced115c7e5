import { fetchesTools, findLanguage, packageName, type ToolNeed } from '@whoosh/ecosystems';
import { systemPackage } from '@whoosh/ecosystems/servers';
import { type RulesFile } from '@whoosh/repository-rules';
import { type Facts, hasTests } from '../facts/facts.ts';
import { type FoundProject } from '../facts/manifests/find-projects.ts';
import { readVersionFiles } from '../facts/manifests/version-files.ts';
import { versionsOfJob } from '../facts/versions.ts';
import { distinct, type DraftTool } from './draft.ts';

const NOTICES_MAX = 10;

/** Orders the versions by their origins: test jobs that run, version files, other jobs, and manifests. */
export function mergeTools(
  file: RulesFile,
  { jobs, versions, view }: Facts,
  projects: readonly FoundProject[],
): { readonly tools: readonly DraftTool[]; readonly notices: readonly string[] } {
  const hasOwnTools = fetchesTools(JSON.stringify([file.install, file.setup]));
  const pinsOf = (some: readonly FoundProject[]) =>
    distinct(['', ...some.map(({ folder }) => folder.name)]).map((name) =>
      readVersionFiles(view.folderAt(name), view.today),
    );
  const needsOf = (some: readonly FoundProject[]): DraftTool[] => {
    const withOwnInstall = some.filter((it) => !it.isInstalled && !hasOwnTools);
    const needs = [
      ...some.flatMap((it) => withFile(it, it.tools)),
      ...withOwnInstall.flatMap((it) => withFile(it, it.toolsOfOwnInstall ?? [])),
    ];
    const ofOtherJobs = versions.filter(({ spec }) =>
      needs.some((it) => packageName(it.spec) === packageName(spec)),
    );
    return [...pinsOf(some).flatMap((it) => it.tools), ...ofOtherJobs.map(ofCi), ...needs];
  };
  const optional = [
    ...jobs.flatMap(({ tools }) => tools),
    ...needsOf(projects),
    ...projects.filter(({ isInstalled }) => isInstalled).flatMap(headersOf),
  ];
  const notices = file.tools === undefined ? pinsOf(projects).flatMap((it) => it.notices) : [];
  return {
    tools: [
      ...jobs.filter(hasTests).flatMap(versionsOfJob).map(ofCi),
      ...needsOf(projects.filter(({ isOnDemand }) => !isOnDemand)),
      ...jobs.filter(hasTests).flatMap(({ tools }) => tools),
      ...optional.map((need) => ({ ...need, isOptional: true })),
    ],
    notices: notices.slice(0, NOTICES_MAX),
  };
}

/** A detected install compiles the same packages as that of a job. */
function headersOf(project: FoundProject): ToolNeed[] {
  const context = { folder: project.folder, findProject: () => project, installed: [] };
  const needs = (project.install?.steps ?? [])
    .flatMap((step) => findLanguage(step)?.translate?.(step, context)?.systemPackages ?? [])
    .flatMap(({ name, file }) =>
      (systemPackage(name) ?? []).map((need) => ({ ...need, ...(file && { file }) })),
    );
  return withFile(project, needs);
}

function ofCi(need: DraftTool): DraftTool {
  return { ...need, isOfCi: true };
}

function withFile({ folder, evidence }: FoundProject, needs: readonly ToolNeed[]): ToolNeed[] {
  return needs.map((need) => ({ file: folder.pathOf(evidence), ...need }));
}
