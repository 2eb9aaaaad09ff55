package dev.verdigris.traces;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.sdk.trace.IdGenerator;

/// Random ids, unless the span to be made is the first of a version.
final class Ids implements IdGenerator {
  /// What the next span of this thread is called, while it is made.
  static final ScopedValue<SpanContext> GIVEN = ScopedValue.newInstance();

  @Override
  public String generateSpanId() {
    return GIVEN.isBound() ? GIVEN.get().getSpanId() : IdGenerator.random().generateSpanId();
  }

  @Override
  public String generateTraceId() {
    return GIVEN.isBound() ? GIVEN.get().getTraceId() : IdGenerator.random().generateTraceId();
  }
}
