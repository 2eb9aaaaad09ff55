package dev.verdigris.client;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a committed transaction.
///
/// @param rowsAffected the number of rows that each statement changed
/// @param seconds the duration, as measured by the node
/// @param version the `db_version` assigned to the transaction; null if it changed no replicated
///     row
/// @param actorId the node's actor ID, as 32 hexadecimal digits
/// @param returned the data that each statement returned
public record TransactionResult(
    List<Long> rowsAffected,
    double seconds,
    @Nullable Long version,
    String actorId,
    List<Returned> returned) {
  public TransactionResult {
    rowsAffected = List.copyOf(rowsAffected);
    returned = List.copyOf(returned);
  }

  /// Creates a result for statements that returned no data.
  public TransactionResult(
      List<Long> rowsAffected, double seconds, @Nullable Long version, String actorId) {
    this(
        rowsAffected,
        seconds,
        version,
        actorId,
        Collections.nCopies(rowsAffected.size(), Returned.NOTHING));
  }
}
