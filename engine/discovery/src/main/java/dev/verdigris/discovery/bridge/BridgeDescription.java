package dev.verdigris.discovery.bridge;

import java.util.List;

/// What other gateways and the console know about one bridge.
///
/// @param reason why changes are held back or rows cannot be copied; otherwise empty
/// @param definition differs between two gateways that fill the table differently
/// @param reads the source tables, each as `REGION:TABLE` or, if global, as `:TABLE`
/// @param writes the target table, in the same form
public record BridgeDescription(
    BridgeState state, String reason, String definition, List<String> reads, String writes) {
  public BridgeDescription {
    reads = List.copyOf(reads);
  }
}
