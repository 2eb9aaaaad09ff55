package dev.verdigris.postgres.sql;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Begin;
import dev.verdigris.postgres.sql.command.PostgresCommand.Commit;
import dev.verdigris.postgres.sql.command.PostgresCommand.NoOp;
import dev.verdigris.postgres.sql.command.PostgresCommand.Release;
import dev.verdigris.postgres.sql.command.PostgresCommand.Reset;
import dev.verdigris.postgres.sql.command.PostgresCommand.Rollback;
import dev.verdigris.postgres.sql.command.PostgresCommand.RollbackTo;
import dev.verdigris.postgres.sql.command.PostgresCommand.SetTransaction;
import dev.verdigris.postgres.sql.command.PostgresCommand.Show;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the commands for transactions and session settings.
///
/// Sources: postgresql.org/docs/current/sql-commands.html.
final class SessionReader {
  /// The words that can start a transaction mode.
  private static final Set<String> MODES = Set.of("ISOLATION", "READ", "NOT", "DEFERRABLE");

  private final PostgresScript script;

  SessionReader(PostgresScript script) {
    this.script = script;
  }

  /// @return null, without consuming any token, if the next statement is of another kind
  @Nullable PostgresCommand command() {
    return switch (script.word(0)) {
      case "BEGIN", "START" -> begin();
      case "COMMIT", "END" -> commit();
      case "ROLLBACK", "ABORT" -> rollback();
      case "SAVEPOINT" -> new PostgresCommand.Savepoint(nameAfter(1));
      case "RELEASE" -> new Release(nameAfter(script.is("RELEASE", "SAVEPOINT") ? 2 : 1));
      case "SET" -> set();
      case "SHOW" -> new Show(settingAfterKeyword());
      case "RESET" -> reset();
      case "DISCARD" -> new PostgresCommand.Discard(nameAfter(1).toUpperCase(Locale.ROOT));
      case "DEALLOCATE" -> deallocate();
      case "PRAGMA" -> script.is(1, "FOREIGN_KEYS") ? foreignKeys() : null;
      default -> null;
    };
  }

  private PostgresCommand foreignKeys() {
    script.skip(2);
    if (script.atEnd()) {
      return new PostgresCommand.ForeignKeys(null);
    }
    boolean isParenthesized = script.accept("(");
    if (!isParenthesized) {
      script.expect("=");
    }
    String value = script.value();
    if (isParenthesized) {
      script.expect(")");
    }
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "on", "true", "yes", "1" -> new PostgresCommand.ForeignKeys(true);
      case "off", "false", "no", "0" -> new PostgresCommand.ForeignKeys(false);
      default -> new PostgresCommand.Unsupported("PRAGMA foreign_keys must be ON or OFF", "22023");
    };
  }

  private String nameAfter(int words) {
    script.skip(words);
    return script.name();
  }

  private PostgresCommand begin() {
    script.skip(1);
    boolean _ =
        script.accept("DEFERRED")
            || script.accept("IMMEDIATE")
            // ignored: the server decides when SQLite acquires locks
            || script.accept("EXCLUSIVE");
    boolean named =
        script.accept("TRANSACTION") && !script.atEnd() && !MODES.contains(script.word(0));
    if (named) {
      script.name(); // SQLite allows a transaction name and ignores it
    }
    script.accept("WORK");
    Modes modes = modes();
    return new Begin(modes.readOnly(), modes.isolation());
  }

  /// The modes of a transaction. Each is null if unspecified.
  private record Modes(@Nullable Boolean readOnly, @Nullable String isolation) {}

  private Modes modes() {
    Boolean readOnly = null;
    String isolation = null;
    while (!script.atEnd()) {
      if (script.accept("READ", "ONLY")) {
        readOnly = true;
      } else if (script.accept("READ", "WRITE")) {
        readOnly = false;
      } else if (script.accept("ISOLATION", "LEVEL")) {
        isolation = isolation();
      } else if (!script.accept(",") && !script.accept("NOT", "DEFERRABLE")) {
        script.expect("DEFERRABLE");
      }
    }
    return new Modes(readOnly, isolation);
  }

  private String isolation() {
    for (String level : List.of("read committed", "read uncommitted", "repeatable read")) {
      if (script.accept(level.toUpperCase(Locale.ROOT).split(" "))) {
        return level;
      }
    }
    script.expect("SERIALIZABLE");
    return "serializable";
  }

  private PostgresCommand commit() {
    script.skip(1);
    return new Commit(chain());
  }

  /// Parses `WORK AND CHAIN`, in which every part is optional.
  private boolean chain() {
    boolean _ = script.accept("TRANSACTION") || script.accept("WORK");
    boolean _ = script.accept("AND", "NO", "CHAIN");
    return script.accept("AND", "CHAIN");
  }

  private PostgresCommand rollback() {
    script.skip(1);
    boolean chain = chain();
    return !chain && script.accept("TO")
        ? new RollbackTo(nameAfter(script.is("SAVEPOINT") ? 1 : 0))
        : new Rollback(chain);
  }

  private PostgresCommand set() {
    script.skip(1);
    if (script.accept("SESSION", "CHARACTERISTICS", "AS", "TRANSACTION")) {
      return setTransaction(true);
    }
    if (script.accept("TRANSACTION")) {
      return setTransaction(false);
    }
    if (script.is("CONSTRAINTS")) {
      script.rest();
      return new NoOp("SET CONSTRAINTS");
    }
    boolean local = script.accept("LOCAL");
    if (!local && !script.is("SESSION", "AUTHORIZATION")) {
      script.accept("SESSION");
    }
    return new PostgresCommand.Set(setting(), settingValue(), local);
  }

  private SetTransaction setTransaction(boolean ofSession) {
    Modes modes = modes();
    return new SetTransaction(ofSession, modes.readOnly(), modes.isolation());
  }

  /// Parses the name of a setting, including special forms such as `TIME ZONE`.
  private String setting() {
    if (script.accept("TIME", "ZONE")) {
      return "timezone";
    }
    if (script.accept("NAMES")) {
      return "client_encoding";
    }
    if (script.accept("SCHEMA")) {
      return "search_path";
    }
    if (script.accept("SESSION", "AUTHORIZATION")) {
      return "session_authorization";
    }
    if (script.accept("TRANSACTION", "ISOLATION", "LEVEL")) {
      return "transaction_isolation";
    }
    var name = new StringBuilder(script.name().toLowerCase(Locale.ROOT));
    while (script.accept(".")) {
      name.append('.').append(script.name().toLowerCase(Locale.ROOT));
    }
    return name.toString();
  }

  private String settingAfterKeyword() {
    script.skip(1);
    return setting();
  }

  private @Nullable String settingValue() {
    boolean _ = script.accept("TO") || script.accept("=");
    if (script.accept("DEFAULT")) {
      return null;
    }
    boolean interval = script.accept("INTERVAL");
    String value = String.join(", ", script.list(script::value));
    if (interval) {
      script.rest(); // HOUR TO MINUTE
      return withPosixSign(value);
    }
    return value;
  }

  /// An interval is an offset east of Greenwich, but the name `+02:00` is one west of it.
  private static String withPosixSign(String interval) {
    if (interval.endsWith("00:00") || !interval.matches("[+-]?\\d{1,2}:\\d\\d")) {
      return interval;
    }
    String offset = interval.replaceFirst("[+-]", "");
    return interval.startsWith("-") ? "<-" + offset + ">+" + offset : "<+" + offset + ">-" + offset;
  }

  private PostgresCommand reset() {
    String name = settingAfterKeyword();
    return new Reset(name.equals("all") ? null : name);
  }

  private PostgresCommand deallocate() {
    script.skip(script.is("DEALLOCATE", "PREPARE") ? 2 : 1);
    return new PostgresCommand.Deallocate(script.accept("ALL") ? null : script.name());
  }
}
