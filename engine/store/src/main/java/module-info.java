/// The storage engine of a node: the CRDT tables, schema management, and the threads that read and
/// write the database. See `ARCHITECTURE.md`.
module dev.verdigris.store {
  requires transitive dev.verdigris.core;
  requires transitive dev.verdigris.sqlite;
  requires dev.verdigris.sql;
  requires static org.jspecify;

  exports dev.verdigris.importer;
  exports dev.verdigris.schema;
  exports dev.verdigris.store;
  exports dev.verdigris.store.types;
}
