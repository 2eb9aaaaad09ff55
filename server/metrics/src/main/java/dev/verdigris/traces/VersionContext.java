package dev.verdigris.traces;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// Derives the trace ID and root span ID of a version from its actor ID and version number. Every
/// node computes the same IDs, so no trace context has to be sent with the changes.
final class VersionContext {
  private static final int TRACE_BYTES = 16;
  private static final int SPAN_BYTES = 8;

  private VersionContext() {}

  static SpanContext of(ActorId actor, DbVersion version) {
    byte[] name =
        ByteBuffer.allocate(ActorId.BYTES + Long.BYTES)
            .put(actor.toBytes())
            .putLong(version.value())
            .array();
    byte[] hash = sha256(name);
    HexFormat hex = HexFormat.of();
    return SpanContext.createFromRemoteParent(
        hex.formatHex(hash, 0, TRACE_BYTES),
        hex.formatHex(hash, TRACE_BYTES, TRACE_BYTES + SPAN_BYTES),
        TraceFlags.getSampled(),
        TraceState.getDefault());
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException impossible) { // every JDK provides SHA-256
      throw new IllegalStateException(impossible);
    }
  }
}
