package dev.verdigris.fuzz;

import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.wire.HealthCodec;
import java.util.List;
import java.util.stream.Stream;

/// A health packet for each kind of body and entry. The codec's tests assemble theirs from parts,
/// so [Examples] cannot extract them.
final class HealthExamples {
  private static final ActorId ONE = new ActorId(0, 1);
  private static final ActorId TWO = new ActorId(0, 2);
  private static final Head HEAD = new Head(ONE, 7, 9);
  private static final Identity SENDER =
      new Identity(
          ONE, NodeAddress.of(new byte[] {10, 0, 0, 1}, 8787), new Timestamp(3), ClusterId.DEFAULT);

  private static final List<HealthEntry> ENTRIES =
      List.of(
          new HealthEntry.Presence(new Timestamp(3), true),
          new HealthEntry.CheckResult("c", HealthEntry.CheckStatus.CRITICAL, 5, "no"),
          new HealthEntry.Unchecked("w", true),
          new HealthEntry.Maintenance("", true, 5, "why"),
          new HealthEntry.Maintenance("w", false, 5, ""),
          new HealthEntry.Registration("w", true, 1),
          new HealthEntry.Restart("w", 30_000),
          new HealthEntry.DeregistrationRequest(TWO, "w", -1, 5),
          new HealthEntry.Observation(TWO, "w", HealthEntry.Finding.PASSING, 6),
          new HealthEntry.Unknown(200, "w", "fields"));

  private HealthExamples() {}

  static List<byte[]> packets() {
    Stream<HealthPacket.Body> withoutEntries =
        Stream.of(
            new HealthPacket.Digest(List.of(1, -1)),
            new HealthPacket.Heads(ONE, TWO, List.of(HEAD), true),
            new HealthPacket.Ping(),
            new HealthPacket.Pong(),
            new HealthPacket.Revalidate(List.of(new HealthPacket.Listed("w", 1))));
    return Stream.concat(withoutEntries, ENTRIES.stream().map(HealthExamples::updatesOf))
        .map(body -> HealthCodec.encode(new HealthPacket(SENDER, TWO, body)))
        .toList();
  }

  private static HealthPacket.Body updatesOf(HealthEntry entry) {
    var delta = new HealthPacket.Delta(HEAD, 0, 1, List.of(new HealthPacket.Numbered(1, entry)));
    return new HealthPacket.Updates(List.of(delta), ONE);
  }
}
