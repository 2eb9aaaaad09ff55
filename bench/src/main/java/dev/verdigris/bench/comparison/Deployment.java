package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;

/// Three running nodes of one product: one receives writes, one serves watchers, and a spare one
/// has no clients.
///
/// A row is identified by a group, which is new for each run, and a number within it. All rows have
/// the same [#VALUE].
public interface Deployment extends AutoCloseable {
  int NODES = 3;

  /// A subscription to new rows, active until closed.
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }

  /// The 64-byte value of every row.
  String VALUE = "a value".repeat(9) + ".";

  /// Returns the product's version.
  String version();

  /// Describes what an acknowledged write guarantees and which settings determine that.
  String writeGuarantee();

  /// Returns the node processes, with the spare node last.
  List<ServerProcess> nodes();

  /// Opens a session on the node that receives writes.
  Session connect() throws IOException;

  /// Returns whether the product can write several rows atomically.
  default boolean hasTransactions() {
    return true;
  }

  /// Subscribes on the second node to a group that has no rows yet. Returns once the subscription
  /// is active.
  ///
  /// @param onRow receives the number of each new row, on any thread
  Watch watch(int group, IntConsumer onRow) throws IOException, InterruptedException;

  /// Like [#watch], for a program that has many watches at once.
  default Watch watchAmongMany(int group, IntConsumer onRow)
      throws IOException, InterruptedException {
    return watch(group, onRow);
  }

  /// Writes rows 0 to `rows - 1` of a group with the product's fastest method.
  void fill(int group, int rows) throws IOException, InterruptedException;

  /// Returns whether the spare node responds and stores `rows` rows of the group locally.
  boolean spareHasRows(int group, int rows);

  /// Starts the stopped spare node with no data, like a replacement machine.
  void replaceSpare() throws IOException, InterruptedException;

  /// Closes the product's client. The [ProductSandbox] stops the nodes.
  @Override
  void close();
}
