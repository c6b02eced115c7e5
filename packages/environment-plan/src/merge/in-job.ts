import { type RulesFile } from '@whoosh/repository-rules';

/** No job can know the folders of WHOOSH's checkouts. */
const OWN_FOLDER = /\{(?:checkout|home)\}/;

/** Leaves out the parts of `.whoosh.yaml` that a CI job provides itself. */
export function withoutEnvironment(file: RulesFile, jobVariables: readonly string[]): RulesFile {
  const env = Object.entries(file.env).filter(
    ([name, value]) => !jobVariables.includes(name) || OWN_FOLDER.test(value),
  );
  return { ...file, tools: [], services: {}, secrets: [], image: undefined, env: Object.fromEntries(env) };
}
