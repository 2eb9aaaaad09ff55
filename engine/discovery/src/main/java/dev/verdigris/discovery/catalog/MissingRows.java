package dev.verdigris.discovery.catalog;

import java.util.BitSet;

/// The services that may lack instances from the queries of `discovery.sql_services`.
///
/// @param services a [bit][#bit] for each service that is known to be affected; never modified
/// @param lacksResult whether a query has no result. Its rows could define any service, so no service
///     is known to be empty. Otherwise the cause is the memory limit
public record MissingRows(BitSet services, boolean lacksResult) {
  public static final MissingRows NONE = new MissingRows(new BitSet(), false);

  public static int bit(String service) {
    return CatalogLimit.bit(service);
  }

  boolean isEmpty() {
    return !lacksResult && services.isEmpty();
  }
}
