import { canonicalJson } from '@whoosh/stdx';
import { parseYaml } from '@whoosh/yaml-files';
import { isMap, isScalar, visit } from 'yaml';
import { readRulesFile } from '../file/read-rules-file.ts';
import { ENVIRONMENT_KEYS } from './steps.ts';

const ALLOWED: ReadonlySet<unknown> = new Set(ENVIRONMENT_KEYS);

/** Returns one sentence for each change of a `.whoosh.yaml` beyond the keys of its environment. */
export function findForbiddenEdits(before: string | undefined, after: string | undefined): string[] {
  const [old, file] = [readRulesFile(before), readRulesFile(after)];
  if (typeof file === 'string') return [`The file is invalid: ${file}.`];
  if (typeof old === 'string') return [`The file that it replaces is invalid: ${old}.`];
  const keys = Object.keys({ ...old, ...file }) as (keyof typeof file)[];
  // Both sides must have the same spaces.
  const { text } = parseYaml(after ?? '');
  return [
    ...keys
      .filter(
        (key) => !ALLOWED.has(key) && canonicalJson(old[key] ?? null) !== canonicalJson(file[key] ?? null),
      )
      .map((key) => `Only a person may add, change or remove \`${key}\`.`),
    ...lastingComments(before ?? '')
      .filter((line) => !text.includes(`#${line}`))
      .map((line) => `This comment must stay: #${line}`),
  ];
}

/** A comment within a value of the environment can go with the command that it explains. */
function lastingComments(source: string): string[] {
  const { document } = parseYaml(source);
  for (const pair of isMap(document.contents) ? document.contents.items : [])
    if (isScalar(pair.key) && ALLOWED.has(pair.key.value)) pair.value = null;
  const comments = [document.commentBefore, document.comment];
  visit(document, {
    Node: (_, node) => void comments.push(node.commentBefore ?? null, node.comment ?? null),
  });
  return comments
    .flatMap((comment) => comment?.split('\n') ?? [])
    .map((line) => line.trimEnd())
    .filter(Boolean);
}
