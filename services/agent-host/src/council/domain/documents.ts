import { type councils } from '@whoosh/contracts';
import { type Documents, FILE_NAMES, planFiles, readPlan } from '@whoosh/repository-rules/plans';
import { canonicalJson } from '@whoosh/stdx';

export type ArtifactKind = councils.ArtifactView['kind'];

/** The authors are listed in the order in which they write. */
export const AUTHORS: ReadonlyMap<string, readonly ArtifactKind[]> = new Map([
  ['product-manager', ['kickoff_manifest']],
  ['eng-lead', ['seminal_decision_record', 'scaffold_plan']],
  ['qa-lead', ['gate_tests']],
]);

export function authorOf(kind: ArtifactKind): string {
  return [...AUTHORS].find(([, kinds]) => kinds.includes(kind))?.[0] ?? '';
}

/** The documents of other authors that build on what has changed. */
export function affectedKinds(before: Documents, after: Documents): ArtifactKind[] {
  const criteriaOf = ({ kickoff_manifest }: Documents) =>
    canonicalJson(readPlan({ kickoff_manifest }).plan.criteria);
  if (criteriaOf(before) !== criteriaOf(after)) return ['scaffold_plan', 'gate_tests'];
  return before.seminal_decision_record === after.seminal_decision_record ? [] : ['gate_tests'];
}

const MEDIA_TYPES: Readonly<Record<string, string>> = {
  json: 'application/json',
  md: 'text/markdown',
  yaml: 'application/yaml',
  feature: 'text/x-gherkin',
};
/** What `council.add_artifact` accepts. */
const ARTIFACT_PATH = /^[A-Za-z0-9._/-]{1,200}$/;

/** The place of a document in the checkout of a member, whatever its form is. */
export function fileOf(folder: string, kind: ArtifactKind): string {
  return `${folder}/${FILE_NAMES[kind][0]}`;
}

/** The path and the media type follow the form of the text. */
export function artifactOf(folder: string, kind: ArtifactKind, content: string) {
  const path = planFiles(folder, { [kind]: content })[0]?.path ?? fileOf(folder, kind);
  return {
    kind,
    content,
    media_type: MEDIA_TYPES[path.slice(path.lastIndexOf('.') + 1)] ?? 'text/plain',
    path: ARTIFACT_PATH.test(path) ? path : path.slice(folder.length + 1),
  };
}
