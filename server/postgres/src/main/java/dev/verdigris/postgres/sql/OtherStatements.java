package dev.verdigris.postgres.sql;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.NoOp;
import dev.verdigris.postgres.sql.command.PostgresCommand.Unsupported;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the statements that are accepted as no-ops, and those that are rejected with an
/// explanation.
final class OtherStatements {
  /// The object types that SQLite can create, alter and drop, and the modifiers that may precede
  /// them.
  private static final Set<String> SQLITE_OBJECT_WORDS =
      Set.of(
          "TABLE",
          "INDEX",
          "VIEW",
          "TRIGGER",
          "TEMP",
          "TEMPORARY",
          "UNIQUE",
          "VIRTUAL",
          "UNLOGGED");

  private static final List<String[]> STORAGE_CLAUSES =
      Stream.of(
              "SET STATISTICS",
              "SET STORAGE",
              "SET COMPRESSION",
              "SET (",
              "RESET (",
              "SET WITHOUT OIDS",
              "SET TABLESPACE",
              "SET LOGGED",
              "SET UNLOGGED",
              "SET ACCESS METHOD",
              "CLUSTER ON",
              "SET WITHOUT CLUSTER",
              "REPLICA IDENTITY")
          .map(words -> words.split(" "))
          .toList();

  private final PostgresScript script;

  OtherStatements(PostgresScript script) {
    this.script = script;
  }

  /// @return null, without consuming any token, if the next statement is of another kind
  @Nullable PostgresCommand command() {
    return switch (script.word(0)) {
      case "UNLISTEN", "CHECKPOINT" -> noOp(script.word(0));
      case "COMMENT" -> noOp("COMMENT", "comments are not stored");
      case "VACUUM" -> script.is(1, "INTO") || script.is(2, "INTO") ? null : noOp("VACUUM");
      case "EXPLAIN" ->
          script.is(1, "ANALYZE")
                  || script.is(1, "VERBOSE")
                  || script.is(1, "(") && !script.is(2, "SELECT")
              ? unsupported("EXPLAIN does not support options; use EXPLAIN QUERY PLAN")
              : null;
      case "LISTEN", "NOTIFY" ->
          unsupported(
              "LISTEN and NOTIFY are not supported; to be notified of changed rows, subscribe to a"
                  + " query with POST /v1/subscriptions");
      case "CALL" ->
          unsupported("procedural languages are not supported; send the statements directly");
      case "GRANT", "REVOKE" ->
          unsupported(
              script.word(0)
                  + " is not supported; permissions are defined in the node configuration");
      case "CREATE" -> create();
      case "ALTER" -> alter();
      case "DROP" ->
          isSequence()
              ? sequence()
              : SQLITE_OBJECT_WORDS.contains(script.word(1)) ? null : unsupportedObjectType();
      default -> null;
    };
  }

  /// Treats changes of ownership and storage parameters as no-ops, because they do not alter the
  /// object's definition.
  private @Nullable PostgresCommand alter() {
    if (isSequence()) {
      return sequence();
    }
    int name = 2 + (script.is(2, "IF", "EXISTS") ? 2 : 0);
    name += script.is(name, "ONLY") ? 1 : 0;
    int change = name + (script.is(name + 1, ".") ? 3 : 1);
    String tag = "ALTER " + script.word(1);
    if (script.is(change, "OWNER", "TO")) {
      return noOp(tag, "permissions are defined in the node configuration");
    }
    int columnChange = change + (script.is(change, "ALTER", "COLUMN") ? 3 : 2);
    int words = script.is(change, "ALTER") ? columnChange : change;
    if (STORAGE_CLAUSES.stream().anyMatch(known -> script.is(words, known))) {
      return noOp(tag, "storage parameters do not apply to SQLite tables");
    }
    return SQLITE_OBJECT_WORDS.contains(script.word(1)) ? null : unsupportedObjectType();
  }

  private boolean isSequence() {
    return script.word(1).equals("SEQUENCE");
  }

  private PostgresCommand sequence() {
    return noOp(
        script.word(0) + " SEQUENCE",
        "sequences are not supported; nodes generate the omitted values of SERIAL and IDENTITY"
            + " columns and of columns whose DEFAULT is nextval()");
  }

  private PostgresCommand noOp(String tag) {
    return noOp(tag, null);
  }

  private PostgresCommand noOp(String tag, @Nullable String remark) {
    script.rest();
    return new NoOp(tag, remark);
  }

  private PostgresCommand unsupported(String message) {
    script.rest();
    return new Unsupported(message);
  }

  private PostgresCommand unsupportedObjectType() {
    return unsupported(
        script.word(0)
            + " "
            + script.word(1)
            + " is not supported; only tables, indexes, enums and schemas are, and views and"
            + " triggers in SQLite syntax");
  }

  private @Nullable PostgresCommand create() {
    String objectType = script.word(1);
    if (objectType.equals("EXTENSION")) {
      // its functions are either built in or reported as unknown when called
      return noOp("CREATE EXTENSION");
    }
    if (isSequence()) {
      return sequence();
    }
    return SQLITE_OBJECT_WORDS.contains(objectType) ? null : unsupportedObjectType();
  }
}
