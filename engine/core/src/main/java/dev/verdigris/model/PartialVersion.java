package dev.verdigris.model;

/// The progress of a transaction that arrives in chunks.
///
/// @param received the sequence numbers stored so far; never all of them
/// @param lastSeq the last sequence number of the transaction
public record PartialVersion(RangeSet received, Seq lastSeq) {
  public RangeSet missing() {
    return RangeSet.of(SeqRange.upTo(lastSeq)).minus(received);
  }
}
