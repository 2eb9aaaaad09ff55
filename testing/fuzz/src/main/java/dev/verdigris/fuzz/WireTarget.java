package dev.verdigris.fuzz;

import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import dev.verdigris.wire.ChangesetCodec;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.HealthCodec;
import dev.verdigris.wire.MessageCodec;
import dev.verdigris.wire.SyncCodec;
import dev.verdigris.wire.VerifyCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The messages between nodes, and stored changes. What decodes must also encode, because nodes
/// relay it, and must then decode to an equal value.
final class WireTarget implements Target {
  private interface Decoder<M> {
    /// @return null if the frame has a kind that this decoder does not know
    @Nullable M decode(byte[] frame) throws MalformedMessageException;
  }

  private record Codec<M>(Decoder<M> decoder, Function<M, byte[]> encoder) {
    boolean check(byte[] frame) {
      M message;
      try {
        message = decoder.decode(frame);
      } catch (MalformedMessageException _) {
        return false;
      }
      if (message == null) {
        return false;
      }
      try {
        Oracle.requireEqual("the round trip", message, decoder.decode(encoder.apply(message)));
      } catch (MalformedMessageException failure) {
        throw new AssertionError("the decoder rejects the encoding of " + message, failure);
      }
      return true;
    }
  }

  private static final List<Codec<?>> CODECS =
      List.of(
          new Codec<>(frame -> known(MessageCodec.decode(frame)), MessageCodec::encode),
          new Codec<>(frame -> known(SyncCodec.decode(frame)), SyncCodec::encode),
          new Codec<VerifyRequest>(
              frame -> known(VerifyCodec.decodeRequest(frame)), VerifyCodec::encode),
          new Codec<VerifyResponse>(WireTarget::decodeResponse, VerifyCodec::encode),
          new Codec<>(
              frame -> HealthCodec.isHealthPacket(frame) ? HealthCodec.decode(frame) : null,
              HealthCodec::encode),
          new Codec<>(
              ChangesetCodec::decodeWithContext,
              stored -> ChangesetCodec.encode(stored.changes(), stored.context())));

  @Override
  public List<byte[]> examples(Path repository) throws IOException {
    var examples = new ArrayList<>(HealthExamples.packets());
    examples.addAll(
        Examples.bytes(
            repository,
            List.of(
                "engine/core/src/test/resources/wire/**.hex",
                "engine/core/src/test/resources/wire-verify.txt")));
    return examples;
  }

  @Override
  public boolean check(byte[] input) {
    boolean isAccepted = false;
    for (Codec<?> codec : CODECS) {
      isAccepted |= codec.check(input);
    }
    return isAccepted;
  }

  /// Omits the detail of a failure, which the encoder truncates on purpose.
  private static @Nullable VerifyResponse decodeResponse(byte[] frame)
      throws MalformedMessageException {
    VerifyResponse response = known(VerifyCodec.decodeResponse(frame));
    return response instanceof VerifyResponse.Failed(var cause, _)
        ? new VerifyResponse.Failed(cause, "")
        : response;
  }

  private static <M> @Nullable M known(Decoded<M> decoded) {
    return decoded instanceof Decoded.Known<M>(var message, _) ? message : null;
  }
}
