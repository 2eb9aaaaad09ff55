package dev.verdigris.bench.comparison;

import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;

/// Three running nodes of one product: one that is written to, one where changes are followed, and
/// a spare one, to which no client is connected.
///
/// Rows lie in groups, one for each turn, and have a number there. All have the same [#VALUE].
public interface Cluster extends AutoCloseable {
  int NODES = 3;

  /// Somebody who is told of rows, until this is closed.
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }

  /// Of every row: 64 bytes.
  String VALUE = "a value".repeat(9) + ".";

  /// The product's version.
  String version();

  /// What it means that a write was answered, and by which settings.
  String promise();

  /// The spare one is the last.
  List<ServerProcess> nodes();

  /// Opens a connection to the node that is written to.
  Session connect() throws IOException;

  /// Whether several rows can be written as one.
  default boolean hasTransactions() {
    return true;
  }

  /// Follows the rows of a group, none of which is written yet, at the second node. Returns once
  /// nothing will be missed.
  ///
  /// @param told the number of each row that comes, on any thread
  Watch watch(int group, IntConsumer told) throws IOException, InterruptedException;

  /// Writes rows 0 to `rows - 1` of a group by the quickest way there is.
  void fill(int group, int rows) throws IOException, InterruptedException;

  /// Whether the spare node answers, and itself holds as many rows of a group.
  boolean isHeldBySpare(int group, int rows);

  /// Has the spare node, which is down, begin anew with nothing, as a new machine would.
  void replaceSpare() throws IOException, InterruptedException;

  /// Closes what the product's client has open; the nodes are ended by their [ProductSandbox].
  @Override
  void close();
}
