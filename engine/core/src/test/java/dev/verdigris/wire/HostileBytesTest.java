package dev.verdigris.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Change;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.ProtocolVersion;
import dev.verdigris.protocol.SyncMessage;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Any input must be rejected, be skipped, or decode to a message that can be encoded again.
class HostileBytesTest {
  private static final long SEEDS = Long.getLong("verdigris.core.seeds", 120);
  private static final int FLIPS_PER_SEED = 30;

  private interface Codec {
    /// Decodes the bytes and, if that succeeds, checks that the result round-trips.
    void roundTrip(byte[] bytes) throws MalformedMessageException;
  }

  private record Sample(String name, byte[] bytes, Codec codec) {}

  private static void roundTripMessage(byte[] bytes) throws MalformedMessageException {
    if (MessageCodec.decode(bytes) instanceof Decoded.Known<Message>(var message, _)) {
      assertThat(MessageCodec.decode(MessageCodec.encode(message)))
          .isEqualTo(new Decoded.Known<>(message, 0));
    }
  }

  private static void roundTripSyncMessage(byte[] bytes) throws MalformedMessageException {
    if (SyncCodec.decode(bytes) instanceof Decoded.Known<SyncMessage>(var message, _)) {
      assertThat(SyncCodec.decode(SyncCodec.encode(message)))
          .isEqualTo(new Decoded.Known<>(message, 0));
    }
  }

  private static void roundTripStoredChanges(byte[] bytes) throws MalformedMessageException {
    List<Change> changes = ChangesetCodec.decode(bytes);
    assertThat(ChangesetCodec.decode(ChangesetCodec.encode(changes))).isEqualTo(changes);
  }

  private static List<Sample> golden() {
    var samples = new ArrayList<Sample>();
    GoldenMessages.messages()
        .forEach((name, message) ->
            samples.add(
                new Sample(
                    name, MessageCodec.encode(message), HostileBytesTest::roundTripMessage)));
    GoldenMessages.syncMessages()
        .forEach((name, message) ->
            samples.add(
                new Sample(
                    name, SyncCodec.encode(message), HostileBytesTest::roundTripSyncMessage)));
    GoldenMessages.storedChanges()
        .forEach((name, changes) ->
            samples.add(
                new Sample(
                    name,
                    ChangesetCodec.encode(changes),
                    HostileBytesTest::roundTripStoredChanges)));
    return samples;
  }

  private static List<Sample> random(long seed) {
    var random = new RandomMessages(seed);
    return List.of(
        new Sample(
            "message", MessageCodec.encode(random.message()), HostileBytesTest::roundTripMessage),
        new Sample(
            "sync", SyncCodec.encode(random.syncMessage()), HostileBytesTest::roundTripSyncMessage),
        new Sample(
            "stored",
            ChangesetCodec.encode(random.changes(0, 30)),
            HostileBytesTest::roundTripStoredChanges));
  }

  @Test
  @Tag("long")
  void rejectsFrameTruncatedAtAnyOffset() {
    var samples = new ArrayList<>(golden());
    for (long seed = 0; seed < 20; seed++) {
      samples.addAll(random(seed));
    }
    for (Sample sample : samples) {
      for (int length = 0; length < sample.bytes().length; length++) {
        byte[] truncated = Arrays.copyOf(sample.bytes(), length);
        if (omitsOnlyOptionalFieldsOfPush(truncated, sample.bytes())
            || omitsOnlyProtocolVersion(truncated, sample.bytes())
            || omitsOnlyEpochDigest(truncated, sample.bytes())
            || omitsOnlySnapshotSize(truncated, sample.bytes())) {
          continue;
        }
        assertThat(isRejected(sample.codec(), truncated))
            .as("%s truncated to %d bytes", sample.name(), length)
            .isTrue();
      }
    }
  }

  private static boolean isRejected(Codec codec, byte[] bytes) {
    try {
      codec.roundTrip(bytes);
      return false;
    } catch (MalformedMessageException _) {
      return true;
    }
  }

  /// The snapshot size is an optional trailing field of a state.
  private static boolean omitsOnlySnapshotSize(byte[] truncated, byte[] whole) {
    try {
      return SyncCodec.decode(whole)
              instanceof Decoded.Known<SyncMessage>(SyncMessage.State(var clock, var state, _), _)
          && SyncCodec.decode(truncated)
              .equals(new Decoded.Known<SyncMessage>(new SyncMessage.State(clock, state), 0));
    } catch (MalformedMessageException _) {
      return false;
    }
  }

  /// The epoch digest is an optional trailing field of a start message.
  private static boolean omitsOnlyEpochDigest(byte[] truncated, byte[] whole) {
    try {
      return SyncCodec.decode(whole)
              instanceof
              Decoded.Known<SyncMessage>(
                  SyncMessage.Start(var from, var cluster, var clock, var digest, _, _, _),
                  _)
          && SyncCodec.decode(truncated)
              .equals(
                  new Decoded.Known<SyncMessage>(
                      new SyncMessage.Start(from, cluster, clock, digest), 0));
    } catch (MalformedMessageException _) {
      return false;
    }
  }

  /// The epochs and the flags are optional trailing fields of a push.
  private static boolean omitsOnlyOptionalFieldsOfPush(byte[] truncated, byte[] whole) {
    try {
      return MessageCodec.decode(whole) instanceof Decoded.Known<Message>(Message.Push push, _)
          && MessageCodec.decode(truncated)
              instanceof Decoded.Known<Message>(Message.Push shorter, _)
          && shorterFormsOf(push).contains(shorter);
    } catch (MalformedMessageException _) {
      return false;
    }
  }

  private static List<Message.Push> shorterFormsOf(Message.Push push) {
    var required =
        new Message.Push(
            push.sender(), push.cluster(), push.rumors(), push.advertised(), push.requested());
    return push.isBatch()
        ? List.of(required, required.withEpochs(push.epochs()))
        : List.of(required);
  }

  static LongStream seeds() {
    return LongStream.range(0, SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void corruptedBytesNeverCrashDecoder(long seed) {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
    for (Sample sample : random(seed)) {
      for (int i = 0; i < FLIPS_PER_SEED; i++) {
        byte[] bytes = sample.bytes().clone();
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
          bytes[random.nextInt(bytes.length)] =
              (byte) (random.nextBoolean() ? random.nextInt() : random.nextInt(8));
        }
        assertRoundTripsOrIsRejected(
            sample.codec(), bytes, sample.name() + ", seed " + seed + ", change " + i);
      }
    }
  }

  @Test
  void randomBytesNeverCrashDecoder() {
    for (long seed = 0; seed < 1_000; seed++) {
      RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
      var bytes = new byte[1 + random.nextInt(200)];
      random.nextBytes(bytes);
      for (int kind = 0; kind < 24; kind++) {
        bytes[0] = (byte) kind;
        String context = "seed " + seed + ", kind " + kind;
        assertRoundTripsOrIsRejected(HostileBytesTest::roundTripMessage, bytes, context);
        assertRoundTripsOrIsRejected(HostileBytesTest::roundTripSyncMessage, bytes, context);
        assertRoundTripsOrIsRejected(HostileBytesTest::roundTripStoredChanges, bytes, context);
      }
    }
  }

  /// A decoder that allocated the declared sizes would run out of memory here.
  @Test
  void oversizedCountsAreRejectedBeforeAllocation() {
    List<byte[]> claims =
        List.of(
            new byte[] {-1, -1, -1, 0x7f},
            new byte[] {-1, -1, -1, -1, 7},
            new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, 0x3f},
            new byte[] {-1, -1, -1, -1, -1, -1, -1, -1, -1, 1});
    for (Sample sample : golden()) {
      for (int at = 1; at < sample.bytes().length; at++) {
        for (byte[] claim : claims) {
          var bytes = new ByteArrayOutputStream();
          bytes.write(sample.bytes(), 0, at);
          bytes.writeBytes(claim);
          bytes.write(sample.bytes(), at + 1, sample.bytes().length - at - 1);
          assertRoundTripsOrIsRejected(
              sample.codec(), bytes.toByteArray(), sample.name() + ", claim at " + at);
        }
      }
    }
  }

  private static void assertRoundTripsOrIsRejected(Codec codec, byte[] bytes, String context) {
    try {
      codec.roundTrip(bytes);
    } catch (MalformedMessageException e) {
      assertThat(e).as(context).hasMessageMatching("[^\\n]+");
    } catch (RuntimeException | Error e) {
      throw new AssertionError(context, e);
    }
  }

  private static boolean omitsOnlyProtocolVersion(byte[] truncated, byte[] whole) {
    try {
      return truncated.length == whole.length - 1
          && MessageCodec.decode(whole)
              instanceof Decoded.Known<Message>(Message.SwimPacket packet, _)
          && packet.protocolVersion() != ProtocolVersion.UNSTATED;
    } catch (MalformedMessageException _) {
      return false;
    }
  }
}
