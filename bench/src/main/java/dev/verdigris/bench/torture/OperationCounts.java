package dev.verdigris.bench.torture;

/// Counts of the operations that victims acknowledged.
///
/// @param localTransactions local transactions
/// @param bulks local transactions that wrote 10,000 rows
/// @param merged remote versions
/// @param schemas schema changes
/// @param checkpoints checkpoints that ran concurrently with the other operations
public record OperationCounts(
    long localTransactions, long bulks, long merged, long schemas, long checkpoints) {
  static final OperationCounts NONE = new OperationCounts(0, 0, 0, 0, 0);

  OperationCounts plus(OperationCounts other) {
    return new OperationCounts(
        localTransactions + other.localTransactions,
        bulks + other.bulks,
        merged + other.merged,
        schemas + other.schemas,
        checkpoints + other.checkpoints);
  }

  /// Returns a human-readable summary.
  @Override
  public String toString() {
    return localTransactions
        + " local transactions ("
        + bulks
        + " large), "
        + merged
        + " merged versions, "
        + schemas
        + " schemas and "
        + checkpoints
        + " checkpoints";
  }
}
