import { pinnedVersion, type Program, type ToolNeed } from '../common/tool-needs.ts';

export const RUBY: Program = {
  name: 'ruby',
  version: 'ruby --version',
  lineLength: 2,
  preferred: ['3.4', '3.3', '3.2', '3.1', '4.0', '2.7'],
  versionFiles: ['.ruby-version'],
  resolvePin: (version, file) =>
    version.startsWith('ruby-') ? pinnedVersion(RUBY, version, file) : undefined,
};

/** Gems are compiled by the compilers that have built Ruby, and those of conda-forge have names of their own. */
export const GEM_BUILD_TOOLS: readonly ToolNeed[] = [
  { spec: 'c-compiler', probe: `ruby -e 'exec RbConfig::CONFIG["CC"] + " --version"'` },
  { spec: 'cxx-compiler', probe: `ruby -e 'exec RbConfig::CONFIG["CXX"] + " --version"'` },
  { spec: 'make', probe: 'make --version' },
];

/** The Ruby of conda-forge includes Bundler, and that of Debian does not. */
export const FETCH_BUNDLER = '{ command -v bundle >/dev/null || gem install bundler; }';
