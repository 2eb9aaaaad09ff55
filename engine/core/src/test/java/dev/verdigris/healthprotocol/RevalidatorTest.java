package dev.verdigris.healthprotocol;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.healthprotocol.HealthEntry.Registration;
import dev.verdigris.healthprotocol.HealthPacket.Listed;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import dev.verdigris.healthprotocol.HealthPacket.Revalidate;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import dev.verdigris.wire.HealthCodec;
import dev.verdigris.wire.WireFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RevalidatorTest implements DirectoryWithoutProbes {
  private static final Moment NOW = Moment.START;

  private final List<HealthPacket> sent = new ArrayList<>();
  private final Ring ring = new Ring(identity(1), HealthLimits.DEFAULT.fanout());
  private final Gossip gossip =
      new Gossip(
          ring,
          HealthLimits.DEFAULT,
          effect -> sent.add(((HealthEffect.Send) effect).packet()),
          (_, _, _) -> {},
          NOW);
  private final Revalidator revalidator = new Revalidator(ring, gossip, this);
  private List<Listed> listed = List.of(new Listed("web", 1));
  private boolean isUnableToApply = true;
  private boolean isCaughtUp = true;

  @Test
  void nodeWithAWorkingDatabaseSendsNothing() {
    addPeers(3);
    isUnableToApply = false;

    revalidator.tick();

    assertThat(sent).isEmpty();
  }

  @Test
  void ownersAreAskedInTurnAndTwoPerTick() {
    addPeers(3);

    revalidator.tick();
    revalidator.tick();

    assertThat(sent).map(packet -> packet.to().low()).containsExactly(2L, 3L, 4L, 2L);
  }

  @Test
  void instancesWithIdsOfAnyLengthAreSplitIntoDatagrams() {
    addPeers(1);
    listed = IntStream.range(1, 1_000).mapToObj(n -> new Listed("x".repeat(n), 1)).toList();

    for (int i = 0; i < listed.size() / 2; i++) {
      revalidator.tick();
    }

    assertThat(sent)
        .allMatch(packet -> HealthCodec.encode(packet).length <= WireFormat.DATAGRAM_BYTES_SAFE)
        .flatMap(packet -> ((Revalidate) packet.body()).instances())
        .hasSameElementsAs(
            listed.stream().filter(each -> HealthEntry.canCarry(each.instance())).toList());
  }

  @Test
  void ownerAnnouncesOnlyOutdatedInstancesAndEachOnce() {
    announcePresence();
    revalidator.onAnnounced(new Registration("same", true, 1));
    revalidator.onAnnounced(new Registration("moved", true, 3));
    revalidator.onAnnounced(new Registration("gone", true, 1));
    revalidator.onAnnounced(new Registration("gone", false, 0));

    assertThat(answerTo("same", "moved", "gone"))
        .containsExactly(new Registration("moved", true, 3), new Registration("gone", false, 0));
    assertThat(answerTo("same", "moved", "gone")).isEmpty();
  }

  /// Consul has taken the instance back, and its mirrored row has another endpoint.
  @Test
  void ownerDoesNotAnnounceTheEndpointOfAForgottenRegistration() {
    announcePresence();
    revalidator.onAnnounced(new Registration("only-a-row", true, 3));

    revalidator.forget("only-a-row");

    assertThat(answerTo("only-a-row")).isEmpty();
  }

  @Test
  void ownerWithdrawsARegistrationWhoseIdAQueryHasTakenOver() {
    announcePresence();

    assertThat(answerTo("from-a-query"))
        .containsExactly(new Registration("from-a-query", false, 0));
  }

  @Test
  void startingOwnerAnnouncesNothing() {
    assertThat(answerTo("web")).isEmpty();
  }

  @Test
  void ownerDoesNotWithdrawAnInstanceThatItMayYetRestore() {
    announcePresence();
    assertThat(answerTo("only-a-row")).isEmpty();

    isCaughtUp = false;
    assertThat(answerTo("web")).isEmpty();
  }

  private List<HealthEntry> answerTo(String... instances) {
    HealthLog own = requireNonNull(gossip.logOf(ring.self().actor()));
    long before = own.sequence;
    for (String instance : instances) {
      revalidator.onRequest(new Revalidate(List.of(new Listed(instance, 1))), NOW);
    }
    return own.after(before).stream().map(Numbered::entry).toList();
  }

  private void announcePresence() {
    gossip.append(new HealthEntry.Presence(ring.self().generation(), false), NOW);
  }

  private void addPeers(int count) {
    for (int node = 2; node < 2 + count; node++) {
      ring.put(identity(node), false);
      ring.place(identity(node).actor(), true, NOW);
    }
  }

  private static Identity identity(int node) {
    return new Identity(
        new ActorId(node, node),
        new NodeAddress(1, node, 8787),
        new Timestamp(1L << 32),
        ClusterId.DEFAULT);
  }

  @Override
  public List<Listed> listedOf(ActorId owner) {
    return listed;
  }

  @Override
  public boolean isUnableToApply() {
    return isUnableToApply;
  }

  @Override
  public boolean isCaughtUp() {
    return isCaughtUp;
  }

  @Override
  public boolean isOwner(ActorId actor) {
    return true;
  }

  @Override
  public Set<String> instancesOf(ActorId owner) {
    return Set.of("only-a-row", "from-a-query");
  }

  @Override
  public boolean followsHost(ActorId owner, String instance) {
    return instance.equals("from-a-query");
  }
}
