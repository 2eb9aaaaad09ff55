/// The CRDT engine: conflict-free replicated relations in SQLite. Programs use it through
/// `dev.verdigris.store`.
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module dev.verdigris.crr {
  requires transitive dev.verdigris.core;
  requires transitive dev.verdigris.sqlite;
  requires dev.verdigris.sql;
  requires static org.jspecify;

  exports dev.verdigris.crr.types;
  exports dev.verdigris.crr to
      dev.verdigris.importer,
      dev.verdigris.schema,
      dev.verdigris.store;
  exports dev.verdigris.crr.actions to
      dev.verdigris.store;
  exports dev.verdigris.crr.capture to
      dev.verdigris.schema,
      dev.verdigris.store;
  exports dev.verdigris.crr.check to
      dev.verdigris.store;
  exports dev.verdigris.crr.conflicts to
      dev.verdigris.schema,
      dev.verdigris.store;
  exports dev.verdigris.crr.discards to
      dev.verdigris.schema,
      dev.verdigris.store;
  exports dev.verdigris.crr.keys to
      dev.verdigris.schema,
      dev.verdigris.store;
  exports dev.verdigris.crr.merge to
      dev.verdigris.schema,
      dev.verdigris.store;
  exports dev.verdigris.crr.reap to
      dev.verdigris.store;
  exports dev.verdigris.crr.references to
      dev.verdigris.schema,
      dev.verdigris.store;
  exports dev.verdigris.crr.tables to
      dev.verdigris.importer,
      dev.verdigris.schema,
      dev.verdigris.store;
  exports dev.verdigris.crr.verify to
      dev.verdigris.store;
  exports dev.verdigris.crr.versions to
      dev.verdigris.store;
}
