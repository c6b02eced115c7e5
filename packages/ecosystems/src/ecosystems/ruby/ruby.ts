import { testNamePattern } from '../common/patterns.ts';
import { type PartialEcosystem } from '../ecosystem.ts';

export const ruby: PartialEcosystem = {
  name: 'Ruby',
  programs: [{ name: 'ruby', version: 'ruby --version', lineLength: 2 }],
  source: { ending: /\.e?rb$/ },
  files: {
    manifests: ['Gemfile', '*.gemspec'],
    locks: ['Gemfile.lock'],
    collected: testNamePattern('rb'),
    dependencies: /Gemfile|[\w.-]*\.gemspec/,
    build: ['Rakefile', '*.rake'],
  },
  commands: { launcher: /bundle exec/, taskRunners: ['rake'], linter: /rubocop/, interpreter: /ruby/ },
  machine: {
    variables: ['RBENV_VERSION'],
    toolchains: ['RBENV_ROOT'],
    foldersInHome: { RBENV_ROOT: '.rbenv' },
    mainProgram: 'ruby',
  },
  home: { folders: { GEM_HOME: '.local' }, installed: ['.local/gems', '.local/specifications'] },
  output: { wrongVersion: /Your Ruby version is|requires ruby version/ },
  network: { registries: ['rubygems.org', 'index.rubygems.org'] },
};
