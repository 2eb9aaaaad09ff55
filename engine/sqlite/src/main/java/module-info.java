/// SQLite through the foreign function interface; see `ARCHITECTURE.md`.
module dev.verdigris.sqlite {
  requires java.sql;
  requires org.xerial.sqlitejdbc;
  requires static org.jspecify;

  exports dev.verdigris.json;
  exports dev.verdigris.sqlite;
}
