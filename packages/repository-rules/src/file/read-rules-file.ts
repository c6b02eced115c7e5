import { type Document, isMap, isScalar, visit } from 'yaml';
import { parseSwitch } from '@whoosh/stdx';
import { problemText, readYaml, type YamlProblem, type YamlReading } from '@whoosh/yaml-files';
import { findDoubts } from './doubts.ts';
import { findProblems } from './problems.ts';
import { RulesFile } from './rules-file.ts';

const PROBLEMS_SHOWN_MAX = 5;

/**
 * Returns a text with the problem when the file is invalid.
 *
 * @param source the file's text; undefined when the repository has no such file
 */
export function readRulesFile(source: string | undefined = ''): RulesFile | string {
  const { value, problems, locate } = read(source);
  const all = value === undefined ? problems : findProblems(value).map(locate);
  return value !== undefined && all.length === 0 ? value : firstProblems(all).join('; ');
}

/** One sentence for each part of a valid file that probably does not do what its author expects. */
export function rulesFileNotices(source: string | undefined = ''): string[] {
  const { value, written, locate } = read(source);
  const doubts = value === undefined ? [] : findDoubts(value, written).map(locate);
  return firstProblems(doubts).map((doubt) => `\`.whoosh.yaml\`, ${doubt}.`);
}

function read(source: string): YamlReading<RulesFile> {
  return readYaml(source, RulesFile, { prepare, allowsEmptyScalars: true });
}

function firstProblems(problems: readonly YamlProblem[]): string[] {
  const shown = problems.slice(0, PROBLEMS_SHOWN_MAX).map((problem) => problemText(problem));
  const hidden = problems.length - shown.length;
  return [...shown, ...(hidden > 0 ? [`and ${hidden} more`] : [])];
}

function prepare(document: Document): void {
  if (!isMap(document.contents)) return;
  // `setup: no` names no command.
  for (const node of [document.get('install', true), document.get('setup', true)]) {
    if (!isScalar(node) || node.type !== 'PLAIN') continue;
    node.value = /^(?:none|never)$/i.test(node.source ?? '')
      ? false
      : (parseSwitch(node.source ?? '') ?? node.value);
  }
  // A variable keeps its spelling, also `True` and `null`.
  const env = document.get('env');
  if (isMap(env)) visit(env, { Scalar: (_, node) => void (node.value = node.source) });
}
