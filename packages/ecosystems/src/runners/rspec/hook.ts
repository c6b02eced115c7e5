export const EXITED = 'An example has ended RSpec with exit.';

/** The hook adds no formatter, because that would replace the project's own output. */
export const HOOK = String.raw`module WhooshReport
  # RSpec names an example without a title only while it runs, and differently when it fails. So its line of code is the title.
  def self.title(example)
    return text(example.description) unless example.metadata[:description_args].join.empty?
    file, line = example.metadata[:block]&.source_location
    @lines ||= Hash.new { |known, path| known[path] = File.file?(path) ? File.readlines(path) : [] }
    text((file && @lines[file][line - 1]) || 'it').strip
  end

  module RSpecFilter
    def prune(examples)
      super.select { |example| /#{CHOSEN}/mo =~ WhooshReport.title(example) }
    end
  end

  module RSpecReporter
    def start(*)
      @whoosh_file = WhooshReport.start('rspec')
      super
    end

    def example_started(example)
      (@whoosh_titles ||= {})[example] = WhooshReport.title(example)
      super
    end

    def notify_non_example_exception(error, *)
      (@whoosh_errors ||= []) << error
      super
    end

    def finish
      return super unless @whoosh_file
      # When a test calls exit, RSpec reports the examples so far as a whole run.
      STDERR.puts "\n${EXITED}" if $!.is_a?(SystemExit)
      errors = [*@whoosh_errors, *($! if $!.is_a?(SystemExit))]
      tests = (@whoosh_titles || {}).map do |example, title|
        groups = example.example_group.parent_groups.reverse
        suite = [groups.first.file_path.sub(%r{\A\./}, ''), *groups.map(&:description)]
        status = example.execution_result.status
        result = status == :failed ? WhooshReport.failure(example.execution_result.exception) : ('<skipped/>' if status != :passed)
        [example.id.scan(/\d+/).map(&:to_i), WhooshReport.test(suite.map { |part| WhooshReport.text(part) }.join(' › '), title, result)]
      end
      # Equal names get numbers, which must not depend on a random order.
      elements = tests.sort.map(&:last)
      elements << "<error>#{errors.map { |error| WhooshReport.escape(error.inspect) }.join("\n")}</error>" if errors.any?
      WhooshReport.finish(@whoosh_file, elements)
      @whoosh_file = nil
      super
    end
  end

  after_definition('/rspec/core/reporter.rb', 'RSpec::Core::Reporter') { |target| target.prepend(RSpecReporter) }
  after_definition('/rspec/core/filter_manager.rb', 'RSpec::Core::FilterManager') { |target| target.prepend(RSpecFilter) }
end
`;
