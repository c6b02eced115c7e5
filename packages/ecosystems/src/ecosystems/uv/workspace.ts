import { textsAt, valueAt } from '../common/parsed-data.ts';
import { isListedFolder } from '../common/patterns.ts';
import { type Folder, type Project } from '../common/project.ts';
import { pythonProject } from '../python/project.ts';

/** pytest in the root collects the tests of all members, unless `testpaths` names other folders. */
export function uvWorkspace(
  folder: Folder,
  checks: Project['checks'],
): Pick<Project, 'members' | 'memberChecks'> {
  const workspace = valueAt(folder.toml('pyproject.toml'), 'tool', 'uv', 'workspace');
  const members = [...textsAt(workspace, 'members'), ...textsAt(workspace, 'exclude').map((it) => `!${it}`)];
  const settings = ['pytest.ini', 'pyproject.toml', 'tox.ini', 'setup.cfg']
    .map((it) => folder.text(it))
    .join('\n');
  const searched = /^[ \t]*testpaths *= *(\[[^\]]*|.*(?:\n[ \t]+.*)*)/m
    .exec(settings)?.[1]
    ?.match(/[\w.*/-]+/g) ?? ['.'];
  const globs = searched.map((it) => `${it}/**`);
  return {
    members,
    memberChecks(member, path) {
      if (!isListedFolder(path, members)) return undefined;
      const isSearched = member.paths.some((file) => isListedFolder(`${path}/${file}`, globs));
      const shared = `$PWD/${path.replaceAll(/[^/]+/g, '..')}/.venv`;
      return pythonProject(member)
        .checks.filter(({ name }) => !(isSearched && name === 'pytest' && checks[0]?.name === name))
        .map((check) => ({ ...check, run: check.run.replace('$PWD/.venv', shared) }));
    },
  };
}
