package dev.verdigris.postgres;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.store.GeneratedKey;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys generated for a session's inserts, as returned by `lastval()` and `currval`.
///
/// Immutable, because a statement that is replayed must see the same values as in its first run.
///
/// @param last the most recently generated key; null if there is none yet
/// @param bySequence the most recent key of each table, under both names of its sequence:
///     `t_id_seq`, as in PostgreSQL, and `t`, as returned by this server's `pg_get_serial_sequence`
record InsertedKeys(@Nullable Long last, Map<String, Long> bySequence) {
  static final InsertedKeys NONE = new InsertedKeys(null, Map.of());

  /// The keys of the session whose statement is running on the writer thread.
  private static final ScopedValue<InsertedKeys> WRITER_SCOPE = ScopedValue.newInstance();

  InsertedKeys {
    bySequence = Map.copyOf(bySequence);
  }

  InsertedKeys with(GeneratedKey key) {
    var sequences = new HashMap<>(bySequence);
    String table = key.table().toLowerCase(Locale.ROOT);
    sequences.put(table, key.value());
    sequences.put(table + '_' + key.column().toLowerCase(Locale.ROOT) + "_seq", key.value());
    return new InsertedKeys(key.value(), sequences);
  }

  /// Makes these keys visible to a statement while it runs on the writer thread.
  <T> T callInScope(Supplier<T> statement) {
    return ScopedValue.where(WRITER_SCOPE, this).call(statement::get);
  }

  static void registerOnWriter(Connection writer) {
    register(writer, () -> WRITER_SCOPE.orElse(NONE));
  }

  /// Registers `lastval` and `currval` on a connection.
  ///
  /// @param keys supplies the keys of the calling session
  static void register(Connection connection, Supplier<InsertedKeys> keys) {
    connection.createFunction(
        "lastval",
        0,
        Set.of(FunctionFlag.DIRECTONLY),
        (_, result) -> setResult(result, keys.get().last(), "lastval"));
    connection.createFunction(
        "currval",
        1,
        Set.of(FunctionFlag.DIRECTONLY),
        (arguments, result) -> current(arguments, result, keys.get()));
  }

  private static void current(Arguments arguments, FunctionResult result, InsertedKeys keys) {
    String name = arguments.textAt(0);
    if (name != null) {
      String unquoted = name.replace("\"", "").toLowerCase(Locale.ROOT);
      setResult(
          result,
          keys.bySequence().get(unquoted.substring(unquoted.lastIndexOf('.') + 1)),
          "currval of sequence \"" + name + '"');
    }
  }

  private static void setResult(FunctionResult result, @Nullable Long key, String description) {
    if (key == null) {
      result.setError(description + " is not yet defined in this session");
    } else {
      result.setLong(key);
    }
  }
}
