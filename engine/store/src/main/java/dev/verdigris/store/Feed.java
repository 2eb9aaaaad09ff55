package dev.verdigris.store;

import java.util.List;

/// Delivers the keys of the rows that local and remote transactions touch to one consumer.
///
/// A transaction is *offered* before its `COMMIT` and *finished* after it. A consumer that reads
/// [#finished], opens a read snapshot and then calls [#take] therefore has the keys of every change
/// in that snapshot. A transaction that was offered but not finished at that point may or may not
/// be in the snapshot, so its keys must be checked now and again later.
///
/// The writer thread fills the feed, and one other thread consumes it.
public interface Feed {
  /// The memory limit for keys that have not been taken. Above it, a transaction reports only that
  /// any row of its tables may have changed.
  long WAITING_BYTES_MAX = 32L << 20;

  /// The maximum number of keys per table and transaction. Above it, the transaction reports only
  /// that any row of the table may have changed.
  int KEYS_MAX = 50_000;

  /// Returns the number of the last transaction that has committed or rolled back.
  long finished();

  /// Returns the number of the last transaction that was offered.
  long lastOffered();

  /// Removes and returns the transactions offered since the last call, in order.
  List<WriteSet> take();

  /// Stops the feed. The writer records no further keys.
  void stop();
}
