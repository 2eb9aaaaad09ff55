package dev.verdigris.consul;

import java.util.List;

/// What a Consul agent has registered, as a row has it.
sealed interface Entry permits Service, Check {
  /// Unique in its table among those of the node.
  String id();

  String name();

  /// The values of [Table#columns].
  List<Object> values();

  /// Equal to Corrosion's. While it and the name stay, the row is as good as new; what else has
  /// changed by then, such as a check's output, is written by the next full comparison.
  long fingerprint();
}
