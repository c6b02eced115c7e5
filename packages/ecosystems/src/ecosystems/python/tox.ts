import { type Folder, type Linter, type LintRules } from '../common/project.ts';
import { iniList } from './requirements.ts';

/** An environment has dependencies of its own, such as type stubs and plugins. So its commands do not stand alone. */
export function findToxLinters(folder: Folder, lint: LintRules): Linter[] {
  const text = folder.text('tox.ini');
  return [...text.matchAll(/^\[testenv:([\w-]+)\]/gm)].flatMap(([, name = '']) => {
    if (
      !lint.isLintName(name) &&
      !iniList(text, `testenv:${name}`, 'commands').some((it) => lint.isLintCommand(it))
    )
      return [];
    const source = {
      file: folder.pathOf('tox.ini'),
      folder: folder.name,
      standsAlone: false,
      startedBy: new RegExp(`\\btox -e ?${name}$`),
    };
    return lint.isNoCheck(name) ? [] : [{ ...source, command: `tox -e ${name}` }];
  });
}
