/** Finds the commands that a line starts, and what keeps it from running here. */

import { splitStatements, substitutionsOf } from '@whoosh/ecosystems';
import { type LeftOutReason, type Line } from '../../../plan/plan.ts';
import { reachCommands, type ReachedCommand, reachLine } from '../../../shell/reach.ts';
import { type JobDraft } from './job-facts.ts';
import { publishes } from './publishing.ts';
import { findObstacle, roleOf } from './roles.ts';

/** Matches the file that a command unpacks or makes a program of. */
const HANDLED_FILE = /^(?:gunzip|unxz|bunzip2|chmod \S*x) (?:\.\/)?([\w.-]{3,})$/;

export function inspect(
  { view, leftOut }: JobDraft,
  { text, folder, prelude }: Pick<Line, 'text' | 'folder' | 'prelude'>,
): { readonly reached: readonly ReachedCommand[]; readonly obstacle: LeftOutReason | undefined } {
  const reach = (script: string): ReachedCommand[] => reachLine({ text: script, folder }, view.folderAt);
  const statements = splitStatements(text) ?? [];
  const direct = statements.flatMap((it) => reachCommands(it, folder, view.folderAt));
  const own = direct.filter(({ words }) => statements.some(({ commands }) => commands.includes(words)));
  // A function of the step can also start its arguments, as `retry npm test` does.
  const called = own.flatMap(({ words: [name, ...values] }) =>
    prelude
      .filter((it) => /^(?:function (?=\w)|(?=[\w-]+ *\(\)))([\w-]+)/.exec(it)?.[1] === name)
      .flatMap((it) => [it, values.join(' ')]),
  );
  const trapped = own.flatMap(({ words: [name, script = ''] }) => (name === 'trap' ? script : []));
  const [inFunctions, substituted] = [called.flatMap(reach), substitutionsOf(text).flatMap(reach)];
  const hidesTests =
    /(?<!export |local )\b\w+="?\$\(/.test(text) &&
    !text.startsWith('echo ') &&
    roleOf(substituted) === 'tests';
  const reached = [...direct, ...inFunctions, ...(hidesTests ? substituted : [])];
  if ([...reached, ...substituted, ...trapped.flatMap(reach)].some(publishes))
    return { reached, obstacle: 'publishes' };
  const files = [
    ...(text.match(/[\w.-]+\.(?:tar\.\w+|tgz|zip)\b/g) ?? []),
    ...own.flatMap(({ bare }) => HANDLED_FILE.exec(bare)?.[1] ?? []),
  ].filter((name) => !view.folderAt(folder ?? '').has(name));
  const lacksArchive = leftOut.some(
    (it) => it.reason === 'download' && files.some((name) => it.text.includes(name)),
  );
  if (lacksArchive && roleOf(reached) === 'setup') return { reached, obstacle: 'download' };
  return { reached, obstacle: findObstacle(text, own, reached) };
}
