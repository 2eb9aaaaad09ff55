# frozen_string_literal: true

class AddPublicationDate < ActiveRecord::Migration[6.1]
  def change
    add_column :posts, :published_on, :date
    add_index :posts, :published_on, order: :desc, where: 'published_on IS NOT NULL'
    change_column_null :posts, :title, false
  end
end
