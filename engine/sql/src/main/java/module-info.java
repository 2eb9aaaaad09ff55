/// SQL as a tree; depends on nothing but `java.base`.
module dev.verdigris.sql {
  requires static org.jspecify;

  exports dev.verdigris.sql;
  exports dev.verdigris.sql.postgres;
}
