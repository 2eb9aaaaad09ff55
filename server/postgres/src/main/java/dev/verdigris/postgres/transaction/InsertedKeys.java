package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.sql.schema.Sequences;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.store.GeneratedKey;
import dev.verdigris.store.GeneratedValues;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys generated for a session's inserts, as returned by `lastval()` and `currval`.
///
/// Immutable, because a statement that is replayed must see the same values as in its first run.
///
/// @param last the most recently generated key; null if there is none yet
/// @param bySequence the most recent value of each sequence, by its stored name in lowercase
public record InsertedKeys(@Nullable Long last, Map<String, Long> bySequence) {
  /// A session that uses more sequences forgets their values, so that `currval` fails.
  private static final int SEQUENCES_MAX = 10_000;

  public static final InsertedKeys NONE = new InsertedKeys(null, Map.of());

  /// The keys of the session whose statement is running on the writer thread.
  private static final ScopedValue<Scope> WRITER_SCOPE = ScopedValue.newInstance();

  /// Collects the values of a statement's `nextval` and `setval` calls.
  static final class Scope {
    private InsertedKeys keys;

    /// The sequences whose values the statement has recorded, in lowercase.
    private final Set<String> recorded = new HashSet<>();

    Scope(InsertedKeys before) {
      keys = before;
    }

    /// Makes the keys visible to a statement while it runs on the writer thread.
    <T> T call(Supplier<T> statement) {
      return ScopedValue.where(WRITER_SCOPE, this).call(statement::get);
    }

    /// Returns the keys after the statement. A sequence that it may have used without a known value
    /// becomes undefined.
    ///
    /// @param key the generated key of the last inserted row; null if there is none
    /// @param changes the number of rows that the statement changed
    InsertedKeys keysAfter(
        List<GeneratedValues> generated, @Nullable GeneratedKey key, long changes) {
      InsertedKeys after = keys;
      for (GeneratedValues values : generated) {
        if (!Sequences.isSequenceTable(values.table())) {
          boolean isTarget = key != null && key.table().equals(values.table());
          after = apply(after, values, isTarget ? key : null, changes);
        }
      }
      return after;
    }

    private InsertedKeys apply(
        InsertedKeys before, GeneratedValues values, @Nullable GeneratedKey key, long changes) {
      List<String> columns =
          key != null && values.count() == changes ? List.of(key.column()) : values.columns();
      boolean storedAll = values.count() == changes * columns.size();
      InsertedKeys after = before;
      for (String column : columns) {
        if (column.equals(HiddenKey.COLUMN)) {
          continue;
        }
        String sequence = Sequences.nameOf(values.table(), column).toLowerCase(Locale.ROOT);
        Long value = recorded.contains(sequence) ? keys.bySequence.get(sequence) : null;
        if (columns.size() == 1) {
          after = after.with(sequence, values.last(), true);
        } else if (key != null && key.column().equals(column) && storedAll) {
          after = after.with(sequence, key.value(), true);
        } else {
          after =
              value == null ? after.without(sequence::equals) : after.with(sequence, value, true);
        }
      }
      return after;
    }
  }

  public InsertedKeys {
    bySequence = Map.copyOf(bySequence);
  }

  /// Returns the keys without `lastval` and the sequences that may belong to a table.
  public InsertedKeys withoutTable(String table) {
    // A long column name shortens the table's part of a sequence name as far as possible.
    String shortest = Sequences.nameOf(table, "?".repeat(table.length() + 1));
    String prefix = shortest.substring(0, shortest.lastIndexOf("_?")).toLowerCase(Locale.ROOT);
    return without(sequence -> sequence.startsWith(prefix));
  }

  private InsertedKeys without(Predicate<String> isUnknown) {
    var sequences = new HashMap<>(bySequence);
    sequences.keySet().removeIf(isUnknown);
    return new InsertedKeys(null, sequences);
  }

  private InsertedKeys with(String sequence, long value, boolean isNext) {
    var sequences = new HashMap<>(bySequence);
    sequences.put(sequence.toLowerCase(Locale.ROOT), value);
    return new InsertedKeys(isNext ? Long.valueOf(value) : last, sequences);
  }

  public static void registerOnWriter(Connection writer) {
    register(writer, () -> WRITER_SCOPE.isBound() ? WRITER_SCOPE.get().keys : NONE);
  }

  /// Registers `lastval`, `currval` and [Sequences#RECORD_FUNCTION] on a connection.
  ///
  /// @param keys supplies the keys of the calling session
  public static void register(Connection connection, Supplier<InsertedKeys> keys) {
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
    connection.createFunction(
        Sequences.RECORD_FUNCTION, -1, Set.of(FunctionFlag.DIRECTONLY), InsertedKeys::record);
  }

  private static void record(Arguments arguments, FunctionResult result) {
    if (arguments.count() < 3 || arguments.textAt(1) == null) {
      return;
    }
    String sequence = arguments.textAt(0);
    long value = arguments.longAt(1);
    if (sequence != null && WRITER_SCOPE.isBound()) {
      Scope scope = WRITER_SCOPE.get();
      if (scope.keys.bySequence.size() >= SEQUENCES_MAX) {
        scope.keys = new InsertedKeys(scope.keys.last, Map.of());
      }
      scope.recorded.add(sequence.toLowerCase(Locale.ROOT));
      scope.keys = scope.keys.with(sequence, value, arguments.longAt(2) != 0);
    }
    result.setLong(value);
  }

  private static void current(Arguments arguments, FunctionResult result, InsertedKeys keys) {
    String name = arguments.textAt(0);
    if (name != null) {
      String unquoted = name.replace("\"", "").toLowerCase(Locale.ROOT);
      setResult(
          result,
          keys.bySequence().get(unquoted.replaceFirst("^public\\.", "")),
          "currval of sequence \"" + name + '"');
    }
  }

  private static void setResult(FunctionResult result, @Nullable Long key, String description) {
    if (key == null) {
      result.setError(
          description
              + " is not yet defined in this session, or its value is unknown; read generated"
              + " values with RETURNING");
    } else {
      result.setLong(key);
    }
  }
}
