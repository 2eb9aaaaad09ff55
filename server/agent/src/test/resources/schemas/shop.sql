-- A shop, with the tables of Spree.
CREATE TABLE spree_users (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, email varchar NOT NULL, created_at datetime(6) NOT NULL);
CREATE UNIQUE INDEX index_spree_users_on_email ON spree_users (email);
CREATE TABLE spree_products (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, name varchar DEFAULT '' NOT NULL, slug varchar, available_on datetime(6), created_at datetime(6) NOT NULL);
CREATE UNIQUE INDEX index_spree_products_on_slug ON spree_products (slug);
CREATE TABLE spree_variants (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, sku varchar DEFAULT '' NOT NULL, is_master boolean DEFAULT 0, product_id bigint NOT NULL, cost_price decimal(10,2), CONSTRAINT fk_product FOREIGN KEY (product_id) REFERENCES spree_products (id) ON DELETE CASCADE);
CREATE INDEX index_spree_variants_on_product_id ON spree_variants (product_id);
CREATE TABLE spree_orders (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, number varchar(32) NOT NULL, item_total decimal(10,2) DEFAULT 0.0 NOT NULL, state varchar DEFAULT 'cart', user_id bigint REFERENCES spree_users (id) ON DELETE SET NULL, completed_at datetime(6));
CREATE UNIQUE INDEX index_spree_orders_on_number ON spree_orders (number);
CREATE TABLE spree_line_items (id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, variant_id bigint NOT NULL REFERENCES spree_variants (id), order_id bigint NOT NULL REFERENCES spree_orders (id) ON DELETE CASCADE, quantity integer NOT NULL CHECK (quantity > 0), price decimal(10,2) NOT NULL);

-- one
INSERT INTO spree_products (name, slug, created_at) VALUES ('Tea', 'tea', '2026-01-02 03:04:05');
INSERT INTO spree_variants (sku, is_master, product_id, cost_price) SELECT 'TEA-1', 1, id, 3.25 FROM spree_products;
INSERT INTO spree_users (email, created_at) VALUES ('ida@example.org', '2026-01-02 03:04:05');
-- other
INSERT INTO spree_orders (number, user_id) SELECT 'R1', id FROM spree_users;
INSERT INTO spree_line_items (variant_id, order_id, quantity, price) SELECT v.id, o.id, 2, 4.5 FROM spree_variants v, spree_orders o;
UPDATE spree_orders SET state = 'complete', item_total = (SELECT sum(quantity * price) FROM spree_line_items WHERE order_id = spree_orders.id);
-- one
DELETE FROM spree_users;
-- then
SELECT number, state, item_total, user_id, count(*) FROM spree_orders JOIN spree_line_items ON order_id = spree_orders.id
R1|complete|9|null|1
