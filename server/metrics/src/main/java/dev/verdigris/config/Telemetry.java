package dev.verdigris.config;

import dev.verdigris.net.tls.KeyFiles;
import java.net.InetSocketAddress;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/// Settings for exporting metrics and traces.
///
/// @param prometheusAddr the address of the Prometheus endpoint; null to disable it
/// @param traces the trace export settings; null to disable tracing
/// @param prometheusTls the certificate of the Prometheus endpoint; null for plain HTTP
public record Telemetry(
    @Nullable InetSocketAddress prometheusAddr,
    @Nullable Traces traces,
    @Nullable KeyFiles prometheusTls) {
  /// Creates the settings for a Prometheus endpoint without TLS.
  public Telemetry(@Nullable InetSocketAddress prometheusAddr, @Nullable Traces traces) {
    this(prometheusAddr, traces, null);
  }

  /// The destination of traces.
  ///
  /// @param collector the OTLP/HTTP endpoint; null to use the `OTEL_` environment variables
  public record Traces(@Nullable URI collector) {}
}
