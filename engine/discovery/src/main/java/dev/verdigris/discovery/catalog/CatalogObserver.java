package dev.verdigris.discovery.catalog;

import dev.verdigris.discovery.model.Instance;
import java.util.Collection;
import java.util.List;

/// Receives the changes of a [MemoryCatalog] while they are made. The methods must neither block nor
/// read the catalog.
public interface CatalogObserver {
  /// Reports that views of instances were replaced. Runs on the editing thread, possibly twice for one
  /// service in an edit.
  ///
  /// @param service in lowercase
  void onReplaced(String service, List<Instance> removed, List<Instance> added);

  /// Reports that services may fail over to other instances now. Runs on any thread.
  void onRegionsChanged(Collection<String> services);
}
