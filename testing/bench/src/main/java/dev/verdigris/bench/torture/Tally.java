package dev.verdigris.bench.torture;

/// How much victims have said to be done.
///
/// @param own transactions
/// @param bulks those of them that wrote ten thousand rows
/// @param merged versions of peers
/// @param schemas that were applied
/// @param checkpoints made while the others went on
public record Tally(long own, long bulks, long merged, long schemas, long checkpoints) {
  static final Tally NONE = new Tally(0, 0, 0, 0, 0);

  Tally plus(Tally other) {
    return new Tally(
        own + other.own,
        bulks + other.bulks,
        merged + other.merged,
        schemas + other.schemas,
        checkpoints + other.checkpoints);
  }

  /// For people.
  @Override
  public String toString() {
    return own
        + " own transactions ("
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
