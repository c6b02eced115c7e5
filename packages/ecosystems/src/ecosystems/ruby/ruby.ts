import { testNamePattern } from '../common/patterns.ts';
import { type Ecosystem } from '../ecosystem.ts';
import { home } from './home.ts';
import { rubyRecogniser } from './recognise.ts';
import { RUBY } from './tools.ts';
import { workflow } from './workflow.ts';

export const ruby: Ecosystem = {
  name: 'Ruby',
  workflow,
  recogniser: rubyRecogniser,
  programs: [RUBY],
  source: { ending: /\.e?rb$/ },
  files: {
    manifests: ['Gemfile', '*.gemspec'],
    locks: ['Gemfile.lock'],
    collected: testNamePattern('rb'),
    dependencies: /Gemfile|[\w.-]*\.gemspec/,
    build: ['Rakefile', '*.rake'],
  },
  commands: {
    launcher: /bundle exec/,
    taskRunners: ['rake'],
    linter: /rubocop/,
    interpreter: /ruby/,
    emptiesServer: / db:test:prepare/,
  },
  machine: {
    variables: ['RBENV_VERSION'],
    toolchains: ['RBENV_ROOT'],
    foldersInHome: { RBENV_ROOT: '.rbenv' },
    mainProgram: 'ruby',
    bindsInstalls: true,
  },
  home,
  output: { wrongVersion: /Your Ruby version is|requires ruby version/ },
  network: { registries: ['rubygems.org', 'index.rubygems.org'] },
};
