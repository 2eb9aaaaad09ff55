/// Validates and migrates the schema of replicated tables, from files and from DDL.
module dev.verdigris.schema {
  requires transitive dev.verdigris.crr;
  requires dev.verdigris.sql;
  requires static org.jspecify;

  exports dev.verdigris.schema;
}
