package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.ProductSandbox;
import java.io.IOException;

/// A replicated data store that can be benchmarked.
public interface Product {
  /// Returns the name shown in the report. `--only` accepts it in lowercase.
  String name();

  /// Starts three nodes and waits until they accept writes.
  ///
  /// @param sandbox owns the product's processes and files
  /// @throws NotInstalledException if the product is missing and cannot be installed
  Deployment start(ProductSandbox sandbox)
      throws IOException, InterruptedException, NotInstalledException;
}
