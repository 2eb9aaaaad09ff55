/// Parses, resolves, rewrites and prints SQL. Depends only on `java.base`.
module dev.verdigris.sql {
  requires static org.jspecify;

  exports dev.verdigris.sql;
  exports dev.verdigris.sql.lexer;
  exports dev.verdigris.sql.parser;
  exports dev.verdigris.sql.resolver;
}
