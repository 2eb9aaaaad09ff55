package dev.verdigris.discovery.dns;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/// The records of one name and type (an RRset), and the order in which they are sent: by latency
/// tier, and randomly within a tier.
///
/// A response costs time in proportion to the records that it contains, however large the set is.
/// Any thread may create a set, but only the `dns` thread may call [#offer].
final class RecordSet {
  /// How long the tiers of the records are reused before they are computed again.
  static final Duration RANKING_LIFETIME = Duration.ofSeconds(5);

  private static final long RANKING_LIFETIME_NANOS = RANKING_LIFETIME.toNanos();
  private static final int[] NOT_RANKED = {};

  private final Rdata[] records;

  /// The tier of each record, in ascending order.
  private int[] tiers = NOT_RANKED;

  private long rankedAtNanos;

  private RecordSet(Rdata[] records) {
    this.records = records;
  }

  /// Returns the set of `records`, which must have one type. Duplicates are dropped (RFC 2181).
  static RecordSet of(Collection<Rdata> records) {
    var seen = new HashSet<ByteBuffer>();
    var distinct = new Rdata[records.size()];
    int count = 0;
    for (Rdata record : records) {
      if (seen.add(ByteBuffer.wrap(record.bytes()))) {
        distinct[count++] = record;
      }
    }
    return new RecordSet(count == distinct.length ? distinct : Arrays.copyOf(distinct, count));
  }

  static RecordSet of(Rdata record) {
    return of(List.of(record));
  }

  boolean isEmpty() {
    return records.length == 0;
  }

  /// Passes the records to `sink` until it returns false.
  ///
  /// @param tierOf returns the latency tier of a record; lower tiers come first
  /// @return whether `sink` accepted every record
  boolean offer(
      Predicate<Rdata> sink, ToIntFunction<Rdata> tierOf, RandomGenerator random, long nowNanos) {
    if (tiers.length != records.length || nowNanos - rankedAtNanos >= RANKING_LIFETIME_NANOS) {
      rank(tierOf);
      rankedAtNanos = nowNanos;
    }
    int tierEnd = 0;
    for (int i = 0; i < records.length; i++) {
      if (i == tierEnd) {
        tierEnd = endOfTier(i);
      }
      // One step of a Fisher-Yates shuffle of the tier.
      int chosen = random.nextInt(i, tierEnd);
      Rdata record = records[chosen];
      records[chosen] = records[i];
      records[i] = record;
      if (!sink.test(record)) {
        return false;
      }
    }
    return true;
  }

  private void rank(ToIntFunction<Rdata> tierOf) {
    var keys = new long[records.length];
    for (int i = 0; i < keys.length; i++) {
      keys[i] = (long) tierOf.applyAsInt(records[i]) << Integer.SIZE | i;
    }
    Arrays.sort(keys);
    Rdata[] unsorted = records.clone();
    tiers = new int[keys.length];
    for (int i = 0; i < keys.length; i++) {
      records[i] = unsorted[(int) keys[i]];
      tiers[i] = (int) (keys[i] >> Integer.SIZE);
    }
  }

  /// Returns the index after the last record of the tier that starts at `start`.
  private int endOfTier(int start) {
    int low = start + 1;
    int high = tiers.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (tiers[middle] == tiers[start]) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
