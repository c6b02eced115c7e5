import { type councils } from '@whoosh/contracts';
import { FILE_NAMES, planFiles } from '@whoosh/repository-rules/plans';

export type ArtifactKind = councils.ArtifactView['kind'];

/** In the order in which they write. */
export const AUTHORS: ReadonlyMap<string, readonly ArtifactKind[]> = new Map([
  ['product-manager', ['kickoff_manifest']],
  ['eng-lead', ['seminal_decision_record', 'scaffold_plan']],
  ['qa-lead', ['gate_tests']],
]);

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
