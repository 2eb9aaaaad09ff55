package dev.verdigris.traces;

import static io.opentelemetry.api.common.AttributeKey.stringKey;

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

/// Tells an OpenTelemetry collector what became of each write, and where.
///
/// All spans are made when what they tell of has ended: nothing is kept meanwhile.
public final class Traces implements AutoCloseable {
  private static final String WRITE = "POST /v1/transactions";
  private static final String POSTGRES_WRITE = "postgres COMMIT";
  private static final String MERGE = "merge";
  private static final String ENDPOINT = "otel.exporter.otlp.endpoint";
  private static final String TRACES_ENDPOINT = "otel.exporter.otlp.traces.endpoint";
  private static final Pattern GRPC = Pattern.compile("(https?://[^/]+):4317/?");
  private static final int CLOSE_SECONDS = 3;

  /// A node that is new gets all that was ever written, of which collectors need not hear again.
  private static final Duration MERGE_AGE_MAX = Duration.ofHours(1);

  /// Unless the variables `OTEL_…` say otherwise.
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "otel.service.name",
          "verdigris",
          "otel.bsp.schedule.delay",
          "1000",
          "otel.bsp.max.queue.size",
          "10240",
          // It would make up a `service.instance.id` at each start, which does not name the node.
          "otel.java.disabled.resource.providers",
          "io.opentelemetry.sdk.autoconfigure.ServiceInstanceIdResourceProvider");

  /// The header in which a client names the span that it asks from.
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

  /// @param collector where it takes OTLP over HTTP; null for what the variables `OTEL_…` say
  /// @param self this node, which is the one that writes
  /// @param version of this program
  /// @throws IllegalArgumentException if those variables are wrong
  public Traces(@Nullable URI collector, ActorId self, String version) {
    this.self = self;
    LibraryLog.take();
    try {
      sdk =
          AutoConfiguredOpenTelemetrySdk.builder()
              .disableShutdownHook()
              .addPropertiesSupplier(() -> DEFAULTS)
              .addPropertiesCustomizer(variables -> fixed(collector, variables))
              .addResourceCustomizer(
                  (given, _) ->
                      Resource.create(
                              Attributes.of(
                                  stringKey("service.version"),
                                  version,
                                  stringKey("service.instance.id"),
                                  self.toString()))
                          .merge(given))
              .addTracerProviderCustomizer((tracers, _) -> tracers.setIdGenerator(new Ids()))
              .build()
              .getOpenTelemetrySdk();
    } catch (ConfigurationException wrong) {
      throw new IllegalArgumentException("telemetry.open-telemetry: " + wrong.getMessage(), wrong);
    }
    sampler = sdk.getSdkTracerProvider().getSampler();
    tracer = sdk.getTracer("verdigris", version);
  }

  /// What there is no other way for here: traces only, and over HTTP.
  private static Map<String, String> fixed(@Nullable URI collector, ConfigProperties variables) {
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
    String all = collector == null ? variables.getString(ENDPOINT) : collector.toString();
    if (all != null) {
      properties.put(ENDPOINT, overHttp(all, ""));
    }
    String ofTraces = variables.getString(TRACES_ENDPOINT);
    if (ofTraces != null) {
      properties.put(TRACES_ENDPOINT, overHttp(ofTraces, "/v1/traces"));
    }
    return properties;
  }

  /// Variables written for a program that speaks gRPC name the port that collectors have for it.
  ///
  /// @param path which gRPC does without
  static String overHttp(String endpoint, String path) {
    Matcher grpc = GRPC.matcher(endpoint);
    return grpc.matches() ? grpc.group(1) + ":4318" + path : endpoint;
  }

  /// A client's transaction is committed. If the client named no span of its own, the trace that
  /// begins here is that of the version, which other nodes go on with; else the two are linked.
  ///
  /// @param traceparent as the client sent it, whatever it is; null if it did not
  /// @param nanos since it was asked for
  public void committed(DbVersion version, @Nullable String traceparent, long nanos) {
    Instant now = Instant.now();
    Instant asked = now.minusNanos(nanos);
    Context client =
        W3CTraceContextPropagator.getInstance().extract(Context.root(), traceparent, TRACEPARENT);
    SpanBuilder first = tracer.spanBuilder(WRITE).setNoParent().setSpanKind(SpanKind.SERVER);
    if (Span.fromContext(client).getSpanContext().isValid()) {
      Span ofClient =
          start(
              tracer
                  .spanBuilder(WRITE)
                  .setParent(client)
                  .setSpanKind(SpanKind.SERVER)
                  .addLink(VersionContext.of(self, version)),
              self,
              version,
              asked);
      ofClient.end(now);
      first = tracer.spanBuilder("commit").setNoParent().addLink(ofClient.getSpanContext());
    }
    begin(first, version, asked, now);
  }

  /// A transaction of a client of PostgreSQL is committed, and the trace of the version begins.
  ///
  /// @param nanos that the commit took
  public void committed(DbVersion version, long nanos) {
    Instant now = Instant.now();
    begin(
        tracer.spanBuilder(POSTGRES_WRITE).setNoParent().setSpanKind(SpanKind.SERVER),
        version,
        now.minusNanos(nanos),
        now);
  }

  private void begin(SpanBuilder first, DbVersion version, Instant asked, Instant now) {
    ScopedValue.where(Ids.GIVEN, VersionContext.of(self, version))
        .call(() -> start(first, self, version, asked))
        .end(now);
  }

  /// A version of another node has been merged here.
  ///
  /// @param age since its commit there
  /// @param nanos since it was handed to the writer
  public void merged(ActorId actor, DbVersion version, Duration age, long nanos) {
    if (age.compareTo(MERGE_AGE_MAX) > 0) {
      return;
    }
    SpanContext first = VersionContext.of(actor, version);
    // As the writer decided, if it keeps the same part of all traces.
    SamplingDecision decision =
        sampler
            .shouldSample(
                Context.root(),
                first.getTraceId(),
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
                .setParent(Context.root().with(Span.wrap(first)))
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

  /// Sends what has not been sent, for a few seconds at most.
  @Override
  public void close() {
    var _ = sdk.shutdown().join(CLOSE_SECONDS, TimeUnit.SECONDS);
  }
}
