/// The storage engine of a node: the CRDT tables, schema management, and the threads that read and
/// write the database. See `ARCHITECTURE.md`.
module dev.verdigris.store {
  requires transitive dev.verdigris.core;
  requires transitive dev.verdigris.sqlite;
  requires dev.verdigris.sql;
  requires static org.jspecify;

  // The API.
  exports dev.verdigris.store;
  exports dev.verdigris.schema;
  exports dev.verdigris.importer;

  // Each of these is exported only for the types named, which the API accepts, returns or throws.
  exports dev.verdigris.crr; // HiddenSchemaStats
  exports dev.verdigris.crr.check; // CheckProgress, CheckReport, Finding
  exports dev.verdigris.crr.conflicts; // ListedConflict
  exports dev.verdigris.crr.merge; // ParkedVersion
  exports dev.verdigris.crr.reap; // Reaper.Rules
  exports dev.verdigris.crr.tables; // The exception for a file that is not a Verdigris database
  exports dev.verdigris.crr.versions; // ChunkSink
}
