package dev.verdigris.bench.comparison;

import java.io.IOException;

/// Something that keeps rows on several nodes.
public interface Product {
  /// What the table calls it, and `--only` in lower case.
  String name();

  /// Starts three nodes and waits until they take writes.
  ///
  /// @param site where all that is started and kept belongs
  /// @throws NotInstalled if the product is not there and cannot be fetched
  Cluster start(ProductSandbox site) throws IOException, InterruptedException, NotInstalled;
}
