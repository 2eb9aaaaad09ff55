package dev.verdigris.postgres;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.store.PickedKey;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys that were picked for rows of a session: what `lastval()` and `currval` give it.
///
/// Does not change, since a statement that is run once more has to see what it saw before.
///
/// @param last null if there is none yet
/// @param bySequence the last of each table, by what may stand for its sequence: `t_id_seq`, as
///     PostgreSQL calls it, and `t`, as `pg_get_serial_sequence` does here
record InsertedKeys(@Nullable Long last, Map<String, Long> bySequence) {
  static final InsertedKeys NONE = new InsertedKeys(null, Map.of());

  /// Of the session whose statement the writer runs.
  private static final ScopedValue<InsertedKeys> AT_WRITER = ScopedValue.newInstance();

  InsertedKeys {
    bySequence = Map.copyOf(bySequence);
  }

  InsertedKeys with(PickedKey key) {
    var sequences = new HashMap<>(bySequence);
    String table = key.table().toLowerCase(Locale.ROOT);
    sequences.put(table, key.value());
    sequences.put(table + '_' + key.column().toLowerCase(Locale.ROOT) + "_seq", key.value());
    return new InsertedKeys(key.value(), sequences);
  }

  /// Runs a statement at the writer that may ask for them.
  <T> T during(Supplier<T> statement) {
    return ScopedValue.where(AT_WRITER, this).call(statement::get);
  }

  static void registerAtWriter(Connection writer) {
    register(writer, () -> AT_WRITER.orElse(NONE));
  }

  /// Adds the functions to a connection.
  ///
  /// @param keys of the session that asks
  static void register(Connection connection, Supplier<InsertedKeys> keys) {
    connection.createFunction(
        "lastval",
        0,
        Set.of(FunctionFlag.DIRECTONLY),
        (_, result) -> answer(result, keys.get().last(), "lastval"));
    connection.createFunction(
        "currval",
        1,
        Set.of(FunctionFlag.DIRECTONLY),
        (arguments, result) -> current(arguments, result, keys.get()));
  }

  private static void current(Arguments arguments, FunctionResult result, InsertedKeys keys) {
    String name = arguments.textAt(0);
    if (name != null) {
      String plain = name.replace("\"", "").toLowerCase(Locale.ROOT);
      answer(
          result,
          keys.bySequence().get(plain.substring(plain.lastIndexOf('.') + 1)),
          "currval of sequence \"" + name + '"');
    }
  }

  private static void answer(FunctionResult result, @Nullable Long key, String asked) {
    if (key == null) {
      result.setError(asked + " is not yet defined in this session");
    } else {
      result.setLong(key);
    }
  }
}
