import { type HomeFacts } from '../ecosystem.ts';

const LIBRARY = '.whoosh-ruby';

/** With these variables, Bundler accepts Ruby 3.3.6 for a Gemfile that names 3.3.0. conda-forge lacks most patch versions. */
export const ANY_PATCH_VERSION = { RUBYLIB: `{home}/${LIBRARY}` };

const ACCEPT_RELEASE_LINE = String.raw`TracePoint.new(:end) do |trace|
  next unless trace.path.end_with?('/bundler/definition.rb') && trace.self.name == 'Bundler::Definition'
  trace.self.prepend(Module.new do
    def validate_ruby!
      line = /\A\d+\.\d+\./
      super unless ruby_version && ruby_version.engine == RUBY_ENGINE && ruby_version.versions.first[line] == RUBY_VERSION[line]
    end
  end)
  trace.disable
end.enable
`;

export const home: HomeFacts = {
  folders: { GEM_HOME: '.local' },
  installed: ['.local/gems', '.local/specifications'],
  files: {
    // The settings of conda-forge's Ruby overrule GEM_HOME, and name a folder that all checkouts share.
    '.gemrc': 'gemhome:\n',
    // RubyGems loads a file of this name when the load path has one.
    [`${LIBRARY}/rubygems/defaults/ruby.rb`]: ACCEPT_RELEASE_LINE,
  },
};
