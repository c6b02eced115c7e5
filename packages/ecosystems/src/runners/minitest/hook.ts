/** The reporter is added after all plugins, because some of them remove the others. */
export const HOOK = String.raw`module WhooshReport
  module MinitestReporter
    def start
      @file = WhooshReport.start('minitest')
      @tests = []
    end

    def record(test)
      result = test.skipped? ? '<skipped/>' : (WhooshReport.failure(test.failure) unless test.passed?)
      # The number of a spec changes when a test is added above it.
      name = WhooshReport.text(test.name).sub(/\Atest_\d{4}_/, '')
      @tests << WhooshReport.test(test.respond_to?(:klass) ? test.klass : test.class, name, result)
    end

    def report
      WhooshReport.finish(@file, @tests) if @file
    end
  end

  module MinitestPlugins
    def init_plugins(options)
      # Unlike a filter, an exclusion does not fail a process that has none of the chosen tests.
      options[:exclude] ||= "/\\A(?m:(?!.*(?:#{CHOSEN})))/" unless CHOSEN.empty?
      super
      reporter << Minitest::AbstractReporter.new.extend(MinitestReporter)
    end
  end

  after_definition('/lib/minitest.rb', 'Minitest') { |target| target.singleton_class.prepend(MinitestPlugins) }
end
`;
