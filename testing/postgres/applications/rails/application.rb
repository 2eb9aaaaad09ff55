# frozen_string_literal: true

# Rails ActiveRecord: migrations, models and the schema dumper.

require 'active_record'
require 'stringio'

REPLICATION_SECONDS_MAX = 30

class Account < ActiveRecord::Base
  has_many :posts, dependent: :destroy
  has_and_belongs_to_many :favorites, class_name: 'Post'
end

class Post < ActiveRecord::Base
  belongs_to :account, counter_cache: true
end

def connect(port_variable)
  ActiveRecord::Base.establish_connection(
    adapter: 'postgresql', database: ENV.fetch('PGDATABASE'), port: ENV.fetch(port_variable)
  )
end

def migrations
  ActiveRecord::MigrationContext.new("#{__dir__}/migrate", ActiveRecord::SchemaMigration)
end

def expect(actual, expected)
  raise "#{actual.inspect} instead of #{expected.inspect}" unless actual == expected
end

def expect_error(type)
  yield
  raise "no #{type}"
rescue type
  nil
end

def eventually(expected)
  deadline = Time.now + REPLICATION_SECONDS_MAX
  begin
    expect yield, expected
  rescue StandardError
    raise if Time.now > deadline

    sleep 0.05
    retry
  end
end

def test_case(name)
  yield
  puts "ok #{name}"
rescue StandardError => e
  puts "failed #{name}: #{e.message.split.join(' ')}"
end

puts "version #{ActiveRecord.version}"
ActiveRecord::Migration.verbose = false
connect 'PGPORT'

test_case 'migrate' do
  2.times { migrations.migrate }
  expect migrations.current_version, 2
end

test_case 'work' do
  defaults = Account.new.slice(:admin, :balance, :roles, :settings).values
  expect defaults, [false, 0, [], {}]
  ida = Account.create!(email: 'ida@example.org', roles: %w[editor a,b], settings: { theme: 'dark' })
  ida.posts.create!([{ title: '100% tea' }, { title: 'Coffee', published_on: Date.new(2024, 2, 29) }])
  expect ida.reload.slice(:roles, :posts_count).values, [%w[editor a,b], 2]
  ida.with_lock { ida.update!(balance: '100.00') }
  Account.update_all('balance = balance / 8')
  expect Account.sum(:balance), BigDecimal('12.5')
  expect Account.where('? = ANY (roles)', 'editor').where("settings->>'theme' = ?", 'dark').count, 1
  expect Post.where('title LIKE ?', "%#{Post.sanitize_sql_like('0%')}%").pluck(:title), ['100% tea']
  expect Post.order(:published_on).pluck(:title), ['Coffee', '100% tea']
  expect Account.joins(:posts).group(:email).count, { 'ida@example.org' => 2 }
  expect_error(ActiveRecord::RecordNotUnique) { Account.create!(email: ida.email) }
  expect_error(ActiveRecord::InvalidForeignKey) { ida.delete }
  expect_error(ActiveRecord::ValueTooLong) { Account.create!(email: 'x' * 81) }
  row = { email: 'ida@example.org', admin: true, created_at: Time.now, updated_at: Time.now }
  Account.upsert_all([row], unique_by: :email)
  expect Account.where(admin: true).count, 1
  ActiveRecord::Base.connection.reset_pk_sequence!('accounts')
end

test_case 'second-node' do
  connect 'SECOND_PGPORT'
  eventually([true]) { Account.pluck(:admin) }
  Account.create!(email: 'bo@example.org').posts.create!(title: 'Cocoa')
  Account.find_by!(admin: true).favorites << Post.find_by!(title: 'Coffee')
  connect 'PGPORT'
  eventually('bo@example.org') { Post.find_by!(title: 'Cocoa').account.email }
  eventually(['Coffee']) { Account.find_by!(admin: true).favorites.pluck(:title) }
end

test_case 'schema-dump' do
  dump = ActiveRecord::SchemaDumper.dump(ActiveRecord::Base.connection, StringIO.new).string
  missing = File.readlines("#{__dir__}/schema.txt").map(&:strip) - dump.lines.map(&:strip)
  raise "missing #{missing} in #{dump[/create_table.*/m]}" unless missing.empty?
end

test_case 'rollback' do
  migrations.rollback
  expect ActiveRecord::Base.connection.column_exists?(:posts, :published_on), false
end
