# frozen_string_literal: true

class CreateBlog < ActiveRecord::Migration[6.1]
  def change
    create_table :accounts do |t|
      t.string :email, limit: 80, null: false, index: { unique: true }
      t.boolean :admin, default: false, null: false
      t.decimal :balance, precision: 12, scale: 2, default: 0
      t.string :roles, array: true, default: []
      t.jsonb :settings, default: {}
      t.integer :posts_count, default: 0
      t.timestamps
    end
    create_table :posts do |t|
      t.references :account, null: false, foreign_key: true
      t.text :title, default: 'Untitled'
    end
    create_join_table :accounts, :posts
  end
end
