/// A SQLite binding built on the Foreign Function and Memory API, and JSON encoding of its rows.
module dev.verdigris.sqlite {
  requires transitive dev.verdigris.base;
  requires java.sql;
  requires org.xerial.sqlitejdbc;
  requires static org.jspecify;

  exports dev.verdigris.sqlite;
}
