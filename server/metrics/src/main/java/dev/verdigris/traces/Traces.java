package dev.verdigris.traces;

import static io.opentelemetry.api.common.AttributeKey.stringKey;

import dev.verdigris.component.HttpUrls;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigProperties;
import io.opentelemetry.sdk.autoconfigure.spi.ConfigurationException;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.opentelemetry.sdk.trace.samplers.SamplingDecision;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Exports spans to an OpenTelemetry collector for the commit of each write and for its merge on
/// other nodes.
///
/// Each span is created after its operation has finished, so no state is kept while the operation
/// runs.
public final class Traces implements AutoCloseable {
  private static final String WRITE = "POST /v1/transactions";
  private static final String POSTGRES_WRITE = "postgres COMMIT";
  private static final String MERGE = "merge";
  private static final String ENDPOINT = "otel.exporter.otlp.endpoint";
  private static final String TRACES_ENDPOINT = "otel.exporter.otlp.traces.endpoint";
  private static final Pattern GRPC = Pattern.compile("(https?://[^/]+):4317/?");
  private static final int CLOSE_SECONDS = 3;

  /// Older versions get no merge span. Otherwise a new node would emit spans for the cluster's
  /// entire history.
  private static final Duration MERGE_AGE_MAX = Duration.ofHours(1);

  /// Defaults that the `OTEL_` environment variables can override.
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "otel.service.name",
          "verdigris",
          "otel.bsp.schedule.delay",
          "1000",
          "otel.bsp.max.queue.size",
          "10240",
          // This provider would generate a random `service.instance.id` at each start instead of
          // the actor ID.
          "otel.java.disabled.resource.providers",
          "io.opentelemetry.sdk.autoconfigure.ServiceInstanceIdResourceProvider");

  /// Reads the `traceparent` header, in which a client passes its parent span.
  private static final TextMapGetter<String> TRACEPARENT =
      new TextMapGetter<>() {
        @Override
        public @Nullable String get(@Nullable String header, String key) {
          return key.equals("traceparent") ? header : null;
        }
      };

  private final ActorId self;
  private final OpenTelemetrySdk sdk;
  private final Sampler sampler;
  private final Tracer tracer;

  /// @param collector the OTLP/HTTP endpoint; null to use the `OTEL_` environment variables
  /// @param self the actor ID of this node
  /// @param version the Verdigris version
  /// @throws IllegalArgumentException if the environment variables are invalid
  public Traces(@Nullable URI collector, ActorId self, String version) {
    this.self = self;
    SdkLogHandler.install();
    try {
      sdk =
          AutoConfiguredOpenTelemetrySdk.builder()
              .disableShutdownHook()
              .addPropertiesSupplier(() -> DEFAULTS)
              .addPropertiesCustomizer(variables -> enforcedProperties(collector, variables))
              .addResourceCustomizer((given, _) ->
                  Resource.create(
                          Attributes.of(
                              stringKey("service.version"),
                              version,
                              stringKey("service.instance.id"),
                              self.toString()))
                      .merge(given))
              .addSpanExporterCustomizer((exporter, _) ->
                  collector != null
                          && HttpUrls.needsResolving(collector)
                          && exporter instanceof OtlpHttpSpanExporter http
                      ? new ResolvingSpanExporter(collector, http)
                      : exporter)
              .addTracerProviderCustomizer(
                  (tracers, _) -> tracers.setIdGenerator(new SpanIdGenerator()))
              .build()
              .getOpenTelemetrySdk();
    } catch (ConfigurationException invalid) {
      throw new IllegalArgumentException(
          "telemetry.open-telemetry: " + invalid.getMessage(), invalid);
    }
    sampler = sdk.getSdkTracerProvider().getSampler();
    tracer = sdk.getTracer("verdigris", version);
  }

  /// Returns the properties that cannot be overridden: only traces are exported, and only over
  /// HTTP.
  private static Map<String, String> enforcedProperties(
      @Nullable URI collector, ConfigProperties variables) {
    var properties =
        new HashMap<>(
            Map.of(
                "otel.metrics.exporter",
                "none",
                "otel.logs.exporter",
                "none",
                "otel.exporter.otlp.protocol",
                "http/protobuf",
                "otel.exporter.otlp.traces.protocol",
                "http/protobuf"));
    String generalEndpoint =
        collector == null
            ? variables.getString(ENDPOINT)
            : HttpUrls.needsResolving(collector)
                ? ResolvingSpanExporter.PLACEHOLDER_ENDPOINT
                : collector.toString();
    if (generalEndpoint != null) {
      properties.put(ENDPOINT, overHttp(generalEndpoint, ""));
    }
    String tracesEndpoint = variables.getString(TRACES_ENDPOINT);
    if (tracesEndpoint != null) {
      properties.put(TRACES_ENDPOINT, overHttp(tracesEndpoint, "/v1/traces"));
    }
    return properties;
  }

  /// Replaces the standard OTLP/gRPC port with the OTLP/HTTP port, so that settings written for a
  /// gRPC exporter work.
  ///
  /// @param path the URL path to append, which gRPC endpoints do not have
  static String overHttp(String endpoint, String path) {
    Matcher grpc = GRPC.matcher(endpoint);
    return grpc.matches() ? grpc.group(1) + ":4318" + path : endpoint;
  }

  /// Records the commit of an HTTP transaction. Without a parent span from the client, the request
  /// span is the root of the version's trace, which other nodes continue. With one, the client's
  /// trace and the version's trace are linked.
  ///
  /// @param traceparent the unvalidated header value; null if the client sent none
  /// @param nanos the time since the request arrived
  public void recordCommit(DbVersion version, @Nullable String traceparent, long nanos) {
    Instant now = Instant.now();
    Instant startedAt = now.minusNanos(nanos);
    Context client =
        W3CTraceContextPropagator.getInstance().extract(Context.root(), traceparent, TRACEPARENT);
    SpanBuilder root = tracer.spanBuilder(WRITE).setNoParent().setSpanKind(SpanKind.SERVER);
    if (Span.fromContext(client).getSpanContext().isValid()) {
      Span clientSpan =
          start(
              tracer
                  .spanBuilder(WRITE)
                  .setParent(client)
                  .setSpanKind(SpanKind.SERVER)
                  .addLink(VersionContext.of(self, version)),
              self,
              version,
              startedAt);
      clientSpan.end(now);
      root = tracer.spanBuilder("commit").setNoParent().addLink(clientSpan.getSpanContext());
    }
    recordRootSpan(root, version, startedAt, now);
  }

  /// Records the commit of a PostgreSQL transaction, which starts the version's trace.
  ///
  /// @param nanos the duration of the commit
  public void recordCommit(DbVersion version, long nanos) {
    Instant now = Instant.now();
    recordRootSpan(
        tracer.spanBuilder(POSTGRES_WRITE).setNoParent().setSpanKind(SpanKind.SERVER),
        version,
        now.minusNanos(nanos),
        now);
  }

  private void recordRootSpan(SpanBuilder root, DbVersion version, Instant startedAt, Instant now) {
    ScopedValue.where(SpanIdGenerator.PREDETERMINED, VersionContext.of(self, version))
        .call(() -> start(root, self, version, startedAt))
        .end(now);
  }

  /// Records that another node's version was merged on this node.
  ///
  /// @param age the time since the version was committed on its origin node
  /// @param nanos the time since the version was submitted to the writer
  public void recordMerge(ActorId actor, DbVersion version, Duration age, long nanos) {
    if (age.compareTo(MERGE_AGE_MAX) > 0) {
      return;
    }
    SpanContext root = VersionContext.of(actor, version);
    // Reproduces the origin node's sampling decision, provided that both use the same sampling
    // ratio.
    SamplingDecision decision =
        sampler
            .shouldSample(
                Context.root(),
                root.getTraceId(),
                WRITE,
                SpanKind.SERVER,
                Attributes.empty(),
                List.of())
            .getDecision();
    if (decision != SamplingDecision.RECORD_AND_SAMPLE) {
      return;
    }
    Instant now = Instant.now();
    start(
            tracer
                .spanBuilder(MERGE)
                .setParent(Context.root().with(Span.wrap(root)))
                .setSpanKind(SpanKind.CONSUMER),
            actor,
            version,
            now.minusNanos(nanos))
        .end(now);
  }

  private static Span start(SpanBuilder span, ActorId actor, DbVersion version, Instant when) {
    return span.setStartTimestamp(when)
        .setAttribute("verdigris.actor_id", actor.toString())
        .setAttribute("verdigris.version", version.value())
        .startSpan();
  }

  /// Flushes pending spans, waiting at most a few seconds.
  @Override
  public void close() {
    var _ = sdk.shutdown().join(CLOSE_SECONDS, TimeUnit.SECONDS);
  }
}
