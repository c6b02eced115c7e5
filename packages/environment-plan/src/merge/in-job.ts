/** Leaves out of a plan what a CI job provides itself. */
import { keepingData } from '@whoosh/ecosystems';
import { type RulesFile } from '@whoosh/repository-rules';
import { type Facts } from '../facts/facts.ts';
import { type Draft } from './draft.ts';
import { mergeFacts } from './merge-facts.ts';

/** No job can know the folders of WHOOSH's checkouts. */
const OWN_FOLDER = /\{(?:checkout|home)\}/;

export function mergeInJob(
  rules: RulesFile,
  found: Facts,
  jobVariables: readonly string[],
): [RulesFile, Facts, Draft] {
  const isNeeded = (name: string, value: string): boolean =>
    !jobVariables.includes(name) || OWN_FOLDER.test(value);
  const env = Object.fromEntries(Object.entries(rules.env).filter((entry) => isNeeded(...entry)));
  const file = { ...rules, tools: [], services: {}, secrets: [], image: undefined, env };
  const facts = { ...found, jobs: [], versions: [], stacks: [], leftOut: [] };
  const draft = mergeFacts(file, facts);
  const variables = draft.variables.filter(({ name, value }) => isNeeded(name, value));
  const setup = draft.setup.map((line) => ({ ...line, text: keepingData(line.text) }));
  return [file, facts, { ...draft, variables, setup }];
}
