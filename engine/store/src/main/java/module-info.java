/// The database of a node: the threads that read, write and maintain it, and the tools for its
/// files. See `ARCHITECTURE.md`.
module dev.verdigris.store {
  requires transitive dev.verdigris.crr;
  requires transitive dev.verdigris.schema;
  requires dev.verdigris.sql;
  requires static org.jspecify;

  exports dev.verdigris.store;
  exports dev.verdigris.store.database;
}
