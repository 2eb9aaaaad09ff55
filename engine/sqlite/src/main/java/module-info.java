/// A SQLite binding built on the Foreign Function and Memory API, JSON encoding of SQLite values,
/// and the memory plan of the process.
module dev.verdigris.sqlite {
  requires java.sql;
  requires jdk.management;
  requires org.xerial.sqlitejdbc;
  requires transitive tools.jackson.core;
  requires static org.jspecify;

  exports dev.verdigris.json;
  exports dev.verdigris.memory;
  exports dev.verdigris.sqlite;
}
