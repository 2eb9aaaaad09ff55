/// A SQLite binding built on the Foreign Function and Memory API, and JSON encoding of SQLite
/// values.
module dev.verdigris.sqlite {
  requires java.sql;
  requires org.xerial.sqlitejdbc;
  requires static org.jspecify;

  exports dev.verdigris.json;
  exports dev.verdigris.sqlite;
}
