import { setupAction, type WorkflowFacts } from '../common/workflow.ts';
import { FETCH_BUNDLER } from './tools.ts';

export const workflow: WorkflowFacts = {
  extension: '.rb',
  programs: /ruby|bundler?|gem|rake|rails|rspec/,
  actions: [setupAction(/\/setup-ruby@/, 'ruby', 'ruby-version')],
  image: { name: /^ruby$/, program: 'ruby' },
  tests: /(?:rake|rails) (?:.* )?(?:test|spec)|rake$|ruby .*(?:test|spec)\S*|parallel_rspec/,
  publishes: /gem push|kamal (?:deploy|setup)|cap \S+ deploy/,
  wrapper: /bundle exec/,
  translate(command) {
    if (/^bundle(?: install\b|$)/.test(command))
      return { install: [FETCH_BUNDLER, command], installsProject: true };
    return /^(?:gem install (?!.*\.gem)|bundle config )/.test(command) ? { install: [command] } : undefined;
  },
};
