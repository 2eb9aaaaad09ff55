package dev.verdigris.discovery.tables;

/// Identifies a row of the catalog.
///
/// @param id empty for a node
public record CatalogKey(Kind kind, String node, String id) {
  /// The kind of row. A deregistration request has the key of its instance.
  public enum Kind {
    NODE,
    SERVICE,
    CHECK
  }

  public static CatalogKey ofNode(String node) {
    return new CatalogKey(Kind.NODE, node, "");
  }

  public static CatalogKey ofService(String node, String id) {
    return new CatalogKey(Kind.SERVICE, node, id);
  }

  public static CatalogKey ofCheck(String node, String id) {
    return new CatalogKey(Kind.CHECK, node, id);
  }
}
