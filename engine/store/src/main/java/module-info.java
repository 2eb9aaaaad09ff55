/// The CRDT engine, the schema, and the threads that write and read; see `ARCHITECTURE.md`.
module dev.verdigris.store {
  requires transitive dev.verdigris.core;
  requires transitive dev.verdigris.sqlite;
  requires dev.verdigris.sql;
  requires static org.jspecify;

  exports dev.verdigris.importer;
  exports dev.verdigris.crr;
  exports dev.verdigris.crr.capture;
  exports dev.verdigris.crr.check;
  exports dev.verdigris.crr.conflicts;
  exports dev.verdigris.crr.keys;
  exports dev.verdigris.crr.merge;
  exports dev.verdigris.crr.reap;
  exports dev.verdigris.crr.references;
  exports dev.verdigris.crr.tables;
  exports dev.verdigris.crr.versions;
  exports dev.verdigris.schema;
  exports dev.verdigris.store;
}
