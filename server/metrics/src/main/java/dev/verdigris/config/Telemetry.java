package dev.verdigris.config;

import java.net.InetSocketAddress;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/// What leaves the node for those who watch it.
///
/// @param prometheusAddr where metrics can be asked for; null for nowhere
/// @param traces where they are sent; null for nowhere
public record Telemetry(@Nullable InetSocketAddress prometheusAddr, @Nullable Traces traces) {
  /// Where traces are sent.
  ///
  /// @param collector takes OTLP over HTTP; null for the one that the variables `OTEL_…` name
  public record Traces(@Nullable URI collector) {}
}
