package dev.verdigris.postgres.functions;

import static dev.verdigris.postgres.functions.Registrar.string;

import dev.verdigris.postgres.sql.pipeline.RowChecks;
import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.ValueType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/// Implements the SQL functions of [RowChecks].
public final class RowCheckFunctions {
  /// The estimated heap use of a recorded key, apart from its characters.
  private static final int KEY_OVERHEAD_BYTES = 96;

  private static final ScopedValue<WrittenRows> WRITTEN_ROWS = ScopedValue.newInstance();

  private RowCheckFunctions() {}

  /// The keys of the rows that one statement has written.
  private static final class WrittenRows {
    final Set<String> keys = new HashSet<>();
    long availableBytes;

    WrittenRows(long availableBytes) {
      this.availableBytes = availableBytes;
    }

    void add(String key) {
      availableBytes -= KEY_OVERHEAD_BYTES + key.length();
      if (availableBytes < 0) {
        throw TextValues.error(
            "53200",
            "out of memory for the keys of an upsert of more than "
                + keys.size()
                + " rows; split it into smaller statements");
      }
      keys.add(key);
    }
  }

  /// Runs one statement that has row checks, and remembers the rows that it writes.
  ///
  /// @param availableBytes the memory that the keys of these rows may use
  public static void run(long availableBytes, Execution statement) throws IOException {
    var _ =
        ScopedValue.where(WRITTEN_ROWS, new WrittenRows(availableBytes))
            .call(() -> {
              statement.run();
              return true;
            });
  }

  /// Steps through a statement and writes its rows.
  @FunctionalInterface
  public interface Execution {
    void run() throws IOException;
  }

  static void register(Connection connection, Registrar functions) {
    Set<FunctionFlag> hasEffects = Set.of(FunctionFlag.DIRECTONLY);
    connection.createFunction(
        RowChecks.WRITTEN,
        -1,
        hasEffects,
        (arguments, _) -> {
          if (WRITTEN_ROWS.isBound()) {
            WRITTEN_ROWS.get().add(key(arguments));
          }
        });
    connection.createFunction(
        RowChecks.UNWRITTEN,
        -1,
        hasEffects,
        (arguments, result) -> {
          if (WRITTEN_ROWS.isBound() && WRITTEN_ROWS.get().keys.contains(key(arguments))) {
            throw TextValues.error(
                "21000",
                "ON CONFLICT DO UPDATE command cannot affect row a second time; remove the rows"
                    + " with duplicate keys from the statement");
          }
          result.setLong(1);
        });
    connection.createFunction(
        RowChecks.FAIL,
        2,
        hasEffects,
        (arguments, _) -> {
          throw TextValues.error(string(arguments, 0), string(arguments, 1));
        });
    functions.strict(
        RowChecks.FOLD,
        2,
        a ->
            TypedStrings.mapped(
                string(a, 1), isLower(a) ? Character::toLowerCase : Character::toUpperCase));
    functions.strict(
        RowChecks.SPELLINGS, 2, a -> Json.text(IndexKeys.spellings(string(a, 1), isLower(a))));
  }

  private static boolean isLower(Arguments arguments) {
    return string(arguments, 0).equals("lower");
  }

  /// Returns a text that differs for different keys.
  private static String key(Arguments arguments) {
    var key = new StringBuilder();
    for (int i = 0; i < arguments.count(); i++) {
      ValueType type = arguments.type(i);
      String value =
          switch (type) {
            case NULL -> "";
            case INTEGER -> Long.toString(arguments.longAt(i));
            case FLOAT -> Double.toString(arguments.doubleAt(i));
            case TEXT, BLOB ->
                new String(
                    Objects.requireNonNull(arguments.blobAt(i)), StandardCharsets.ISO_8859_1);
          };
      key.append(type.name().charAt(0)).append(value.length()).append(':').append(value);
    }
    return key.toString();
  }
}
