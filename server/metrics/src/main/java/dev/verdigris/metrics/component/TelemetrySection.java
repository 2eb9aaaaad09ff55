package dev.verdigris.metrics.component;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.HttpUrls;
import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.KeyPairKeys;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.config.Telemetry;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The `[telemetry]` configuration section: Prometheus metrics and OpenTelemetry traces.
public final class TelemetrySection implements ComponentType<Telemetry> {
  /// Request `{"Telemetry":"Metrics"}`: The [metrics](metrics.md) as text, if they are enabled.
  public static final AdminRequest METRICS = AdminRequest.named("Telemetry", "Metrics");

  private enum Source {
    FROM_ENV
  }

  private static final String PROMETHEUS = "telemetry.prometheus";
  private static final Key<InetSocketAddress> BIND_ADDR =
      Key.of("telemetry.prometheus.bind_addr", Types.ADDRESS)
          .withAliases("telemetry.prometheus.addr")
          .reloadable()
          .describe("Address of the unauthenticated [metrics](metrics.md) endpoint.");
  static final KeyPairKeys TLS =
      KeyPairKeys.of(
          PROMETHEUS + ".tls",
          "Certificate chain of that endpoint, which then accepts only TLS. The node"
              + " reloads it when it changes.");
  private static final Key<Source> OPEN_TELEMETRY =
      Key.of("telemetry.open-telemetry", Types.choice(Source.class))
          .reloadable()
          .describe("`\"from-env\"` configures tracing from `OTEL_*` variables.");
  private static final Key<URI> ENDPOINT =
      Key.of("telemetry.open-telemetry.exporter.endpoint", TelemetrySection::url)
          .reloadable()
          .describe("URL of an OTLP/HTTP collector for [traces](../operations/traces.md).");

  /// The standard collector ports for OTLP over gRPC, which Corrosion uses, and over HTTP.
  private static final int GRPC_PORT = 4_317;

  private static final int HTTP_PORT = 4_318;

  @Override
  public Class<Telemetry> type() {
    return Telemetry.class;
  }

  @Override
  public Component<Telemetry> create(ComponentContext context, Telemetry config) {
    return TelemetryComponent.create(context, config);
  }

  @Override
  public List<Key<?>> keys() {
    return TLS.and(BIND_ADDR, OPEN_TELEMETRY, ENDPOINT);
  }

  private static URI url(Setting setting) throws InvalidValueException {
    try {
      URI url = URI.create(Types.TEXT.read(setting));
      if (HttpUrls.isValid(url)) {
        return url;
      }
    } catch (IllegalArgumentException _) {
      // Reported below.
    }
    throw new InvalidValueException(
        setting, "a URL such as \"http://localhost:" + HTTP_PORT + "\"");
  }

  /// Requires a bind address if the `[telemetry.prometheus]` table is present.
  @Override
  public void check(Values values) {
    if (values.has(PROMETHEUS)) {
      values.require(BIND_ADDR);
    }
    TLS.check(values);
    values
        .find(ENDPOINT)
        .filter(url -> HttpUrls.port(url) == GRPC_PORT)
        .ifPresent(url ->
            values.warn(
                ENDPOINT.path()
                    + " specifies port "
                    + GRPC_PORT
                    + ", the OTLP/gRPC port. Traces are sent over HTTP instead, to port "
                    + HTTP_PORT
                    + " of the same host"));
  }

  @Override
  public Telemetry read(Values values) {
    URI collector = values.find(ENDPOINT).map(TelemetrySection::overHttp).orElse(null);
    return new Telemetry(
        values.find(BIND_ADDR).orElse(null), traces(values, collector), TLS.find(values));
  }

  private static Telemetry.@Nullable Traces traces(Values values, @Nullable URI collector) {
    return collector != null || values.isSet(OPEN_TELEMETRY)
        ? new Telemetry.Traces(collector)
        : null;
  }

  private static URI overHttp(URI url) {
    return HttpUrls.port(url) != GRPC_PORT
        ? url
        : URI.create(url.toString().replaceFirst(":" + GRPC_PORT, ":" + HTTP_PORT));
  }
}
