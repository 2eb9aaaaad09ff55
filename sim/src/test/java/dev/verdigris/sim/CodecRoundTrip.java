package dev.verdigris.sim;

import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.MessageCodec;
import dev.verdigris.wire.SyncCodec;

/// Encodes and decodes messages as a transport does, and asserts that they are unchanged.
final class CodecRoundTrip {
  private CodecRoundTrip() {}

  static void check(Message message) {
    try {
      requireUnchanged(message, MessageCodec.decode(MessageCodec.encode(message)));
    } catch (MalformedMessageException e) {
      throw new InvariantViolationError("an encoded message cannot be decoded: " + e.getMessage());
    }
  }

  static void check(SyncMessage message) {
    try {
      requireUnchanged(message, SyncCodec.decode(SyncCodec.encode(message)));
    } catch (MalformedMessageException e) {
      throw new InvariantViolationError("an encoded message cannot be decoded: " + e.getMessage());
    }
  }

  private static <T> void requireUnchanged(T sent, Decoded<T> decoded) {
    switch (decoded) {
      case Decoded.Known<T>(var received, _) ->
          LazyAssert.check(received.equals(sent), () -> "sent " + sent + ", received " + received);

      case Decoded.Unknown<T>(var kind) ->
          throw new InvariantViolationError("an encoded message has the unknown kind " + kind);
    }
  }
}
