package dev.verdigris.traces;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.sdk.trace.IdGenerator;

/// Generates random IDs, except for the root span of a version, whose IDs are predetermined.
final class SpanIdGenerator implements IdGenerator {
  /// The IDs for the span that the current thread is creating.
  static final ScopedValue<SpanContext> PREDETERMINED = ScopedValue.newInstance();

  @Override
  public String generateSpanId() {
    return PREDETERMINED.isBound()
        ? PREDETERMINED.get().getSpanId()
        : IdGenerator.random().generateSpanId();
  }

  @Override
  public String generateTraceId() {
    return PREDETERMINED.isBound()
        ? PREDETERMINED.get().getTraceId()
        : IdGenerator.random().generateTraceId();
  }
}
