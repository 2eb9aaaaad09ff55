package dev.verdigris.client;

import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A committed transaction.
///
/// @param rowsAffected per statement
/// @param seconds as the server measured it
/// @param version the `db_version` the transaction took; null if it changed no replicated row
/// @param actorId of the node, 32 hexadecimal digits
/// @param returned per statement too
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

  /// Of statements that give nothing back.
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
