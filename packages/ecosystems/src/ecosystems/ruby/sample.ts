import { type Sample } from '../../sample.ts';

const source = (start: string): string => `def total(prices)\n  prices.reduce(${start}:+)\nend\n`;
const spec = (name: string, prices: string, sum: number): string =>
  `require 'cart'\n\ndescribe 'total' do\n  it '${name}' do\n    expect(total(${prices})).to eq(${sum})\n  end\nend\n`;
const model = (result: string): string =>
  `class Item < ActiveRecord::Base\n  def self.total\n    ${result}\n  end\nend\n`;
const modelTest = (more: string): string => `require_relative '../config/environment'
require 'rails/test_help'

class ItemTest < ActiveSupport::TestCase
  parallelize(workers: 2)

  test 'adds the prices' do
    Item.create!([{ price: 1 }, { price: 2 }])
    assert_equal 3, Item.total
  end
${more}end
`;

/** The Gemfiles name no source, so the machine must have their gems. */
export const SAMPLES: readonly Sample[] = [
  {
    base: {
      Gemfile: "gem 'rspec'\n",
      'lib/cart.rb': source(''),
      'spec/sum_spec.rb': spec('adds', '[1, 2]', 3),
    },
    test: { 'spec/empty_spec.rb': spec('is 0 € (when empty)', '[]', 0) },
    fix: { 'lib/cart.rb': source('0, ') },
    testName: 'is 0 € (when empty)',
    check: 'bundle exec rspec --no-fail-fast',
  },
  {
    base: {
      '.gitignore': 'log\ntmp\n*.sqlite3*\n',
      Gemfile: "gem 'railties'\ngem 'activerecord'\ngem 'sqlite3'\n",
      Rakefile: "require_relative 'config/application'\nRails.application.load_tasks\n",
      'bin/rails':
        "#!/usr/bin/env ruby\nAPP_PATH = File.expand_path('../config/application', __dir__)\nrequire 'rails/commands'\n",
      'config.ru': '',
      'config/application.rb':
        "require 'rails'\nrequire 'active_record/railtie'\n\nclass Shop < Rails::Application\n  config.eager_load = false\nend\n",
      'config/environment.rb': "require_relative 'application'\nRails.application.initialize!\n",
      'config/database.yml.example': 'test: {adapter: sqlite3, database: db/test.sqlite3}\n',
      'db/schema.rb':
        'ActiveRecord::Schema.define(version: 1) do\n  create_table(:items, force: true) { |t| t.integer :price }\nend\n',
      'app/models/item.rb': model('pluck(:price).reduce(:+)'),
      'test/item_test.rb': modelTest(''),
    },
    test: { 'test/item_test.rb': modelTest("\n  test 'empty' do\n    assert_equal 0, Item.total\n  end\n") },
    fix: { 'app/models/item.rb': model('sum(:price)') },
    testName: 'empty',
    check: 'bundle exec rails test',
  },
];
