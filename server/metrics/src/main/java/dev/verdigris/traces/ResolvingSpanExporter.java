package dev.verdigris.traces;

import dev.verdigris.component.HttpUrls;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Exports spans to a collector whose host name the OTLP exporter cannot use (see [HttpUrls]). It
/// resolves the name for each batch, and rebuilds the exporter when the address has changed.
final class ResolvingSpanExporter implements SpanExporter {
  /// The endpoint with which the first exporter is configured. Nothing is sent to it.
  static final String PLACEHOLDER_ENDPOINT = "http://unresolved.invalid";

  private static final System.Logger LOG = System.getLogger(Traces.class.getName());

  private final URI endpoint;
  private OtlpHttpSpanExporter exporter;
  private @Nullable URI resolved;
  private boolean isFailureLogged;

  /// @param configured an exporter with all settings but the endpoint
  ResolvingSpanExporter(URI collector, OtlpHttpSpanExporter configured) {
    this.endpoint = URI.create(collector.toString().replaceFirst("/?$", "/v1/traces"));
    this.exporter = configured;
  }

  @Override
  public synchronized CompletableResultCode export(Collection<SpanData> spans) {
    try {
      URI current = HttpUrls.connectable(endpoint);
      if (!current.equals(resolved)) {
        OtlpHttpSpanExporter previous = exporter;
        exporter = previous.toBuilder().setEndpoint(current.toString()).build();
        resolved = current;
        previous.shutdown();
      }
      isFailureLogged = false;
      return exporter.export(spans);
    } catch (UnknownHostException unknown) {
      if (!isFailureLogged) {
        isFailureLogged = true;
        LOG.log(
            System.Logger.Level.WARNING,
            "dropping spans because the collector does not resolve reason={0}",
            unknown.getMessage());
      }
      return CompletableResultCode.ofExceptionalFailure(unknown);
    }
  }

  @Override
  public synchronized CompletableResultCode flush() {
    return exporter.flush();
  }

  @Override
  public synchronized CompletableResultCode shutdown() {
    return exporter.shutdown();
  }
}
