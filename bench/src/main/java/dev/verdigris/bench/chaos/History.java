package dev.verdigris.bench.chaos;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// What the clients have observed: the rows that must and must not exist, and the guarantees that
/// were broken while they ran. A request that failed has an unknown outcome and requires nothing.
/// Thread-safe.
final class History {
  private static final int EXAMPLES_MAX = 5;
  private static final int VIOLATIONS_MAX = 20;

  /// A table whose rows each carry a token that only one client ever writes.
  enum Tokens {
    LEDGER,
    GENERATED_KEYS,
    RENAMED
  }

  private final Map<Tokens, Set<String>> required = new EnumMap<>(Tokens.class);
  private final Set<String> deleted = new HashSet<>();
  private final List<String> violations = new ArrayList<>();
  private long acknowledged;
  private long acknowledgedOverPostgres;
  private long failed;

  synchronized void recordInsert(Tokens table, String token) {
    required(table).add(token);
  }

  /// Records that a client is about to delete a row, which may therefore be missing from now on.
  synchronized void recordDeleteAttempt(String token) {
    required(Tokens.LEDGER).remove(token);
  }

  synchronized void recordDelete(String token) {
    deleted.add(token);
  }

  synchronized void countTransaction(boolean isAcknowledged, boolean isPostgres) {
    if (isAcknowledged) {
      acknowledged++;
      acknowledgedOverPostgres += isPostgres ? 1 : 0;
    } else {
      failed++;
    }
  }

  synchronized void recordViolation(String violation) {
    if (violations.size() < VIOLATIONS_MAX) {
      violations.add(violation);
    }
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  /// Compares the tokens in a table with the acknowledged writes, and describes the differences.
  synchronized List<String> compare(Tokens table, Set<String> present) {
    var lost = new TreeSet<>(required(table));
    lost.removeAll(present);
    var resurrected = new TreeSet<>(present);
    resurrected.retainAll(deleted);
    var differences = new ArrayList<String>();
    if (!lost.isEmpty()) {
      differences.add("acknowledged rows of " + table + " are missing: " + examples(lost));
    }
    if (!resurrected.isEmpty()) {
      differences.add("deleted rows of " + table + " exist: " + examples(resurrected));
    }
    return differences;
  }

  static String examples(Set<String> all) {
    return all.size() + ", such as " + all.stream().limit(EXAMPLES_MAX).toList();
  }

  private Set<String> required(Tokens table) {
    return required.computeIfAbsent(table, _ -> new HashSet<>());
  }

  synchronized long acknowledged() {
    return acknowledged;
  }

  synchronized long acknowledgedOverPostgres() {
    return acknowledgedOverPostgres;
  }

  synchronized long failed() {
    return failed;
  }
}
