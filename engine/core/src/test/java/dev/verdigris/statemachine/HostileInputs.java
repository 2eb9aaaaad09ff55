package dev.verdigris.statemachine;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Samples;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.wire.WireFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Generates input from a malicious authenticated peer: anything that the codecs accept, with
/// boundary values and few actors, so that messages contradict each other.
final class HostileInputs {
  private static final int ACTORS = 5;

  private final RandomGenerator random;

  HostileInputs(RandomGenerator random) {
    this.random = random;
  }

  Message message() {
    return random.nextBoolean() ? packet() : push();
  }

  private Message.SwimPacket packet() {
    // Usually addressed correctly, because the node would otherwise drop the packet.
    ActorId to = oneIn(8) ? actor() : Samples.actor(0);
    return new Message.SwimPacket(
        identity(),
        counter(0),
        oneIn(8) ? ActorId.NIL : to,
        oneIn(8) ? address() : TestCluster.address(0),
        body(),
        list(8, this::update));
  }

  private SwimBody body() {
    return switch (random.nextInt(11)) {
      case 0 -> new SwimBody.Ping(random.nextLong());
      case 1 -> new SwimBody.Ack(random.nextInt(1 << 16));
      case 2 -> new SwimBody.PingRequest(identity(), random.nextLong());
      case 3 -> new SwimBody.IndirectPing(identity(), random.nextLong());
      case 4 -> new SwimBody.IndirectAck(identity(), random.nextLong());
      case 5 -> new SwimBody.ForwardedAck(identity(), random.nextInt(1 << 16));
      case 6 -> new SwimBody.Announce();
      case 7 -> new SwimBody.Feed();
      case 8 -> new SwimBody.Gossip();
      case 9 -> new SwimBody.TooFarAhead(new Timestamp(random.nextLong()));
      default -> new SwimBody.YouAreDown();
    };
  }

  private MemberUpdate update() {
    return new MemberUpdate(
        identity(),
        counter(0),
        switch (random.nextInt(3)) {
          case 0 -> Liveness.ALIVE;
          case 1 -> Liveness.SUSPECT;
          default -> Liveness.DOWN;
        });
  }

  private Identity identity() {
    return new Identity(actor(), address(), timestamp(), cluster());
  }

  private Message.Push push() {
    return new Message.Push(
        actor(),
        cluster(),
        list(4, () -> new Message.Rumor(full(), instruction())),
        list(4, () -> RumorId.of(full())),
        list(4, () -> RumorId.of(full())));
  }

  private RelayInstruction instruction() {
    if (random.nextBoolean()) {
      return new RelayInstruction.Hops(random.nextInt() & Integer.MAX_VALUE);
    }
    long a = random.nextLong(RelayInstruction.Slice.POSITION_MAX);
    long b = random.nextLong(RelayInstruction.Slice.POSITION_MAX);
    return new RelayInstruction.Slice(
        Math.min(a, b), Math.max(a, b), random.nextInt(RelayInstruction.Slice.SIBLINGS_MAX + 1));
  }

  SyncMessage.Start start() {
    return new SyncMessage.Start(actor(), cluster(), timestamp(), random.nextLong());
  }

  /// Usually returns a valid client message, so that sessions make progress.
  SyncMessage toServer() {
    return oneIn(8)
        ? anySyncMessage()
        : oneIn(8) ? new SyncMessage.WantSnapshot() : new SyncMessage.Request(list(5, this::need));
  }

  /// Usually returns a valid server message.
  ///
  /// @param requested what the client has requested so far
  SyncMessage toClient(List<Need> requested) {
    if (oneIn(16)) {
      return anySyncMessage();
    }
    if (requested.isEmpty()) {
      return new SyncMessage.State(timestamp(), state(), oneIn(4) ? 1 << 20 : 0);
    }
    return oneIn(3)
        ? new SyncMessage.RequestDone()
        : new SyncMessage.Changes(responseTo(requested.get(random.nextInt(requested.size()))));
  }

  private SyncMessage anySyncMessage() {
    return switch (random.nextInt(11)) {
      case 0 -> start();
      case 1 -> new SyncMessage.State(timestamp(), state());
      case 2 -> new SyncMessage.Equal(timestamp());
      case 3 -> new SyncMessage.Rejected(SyncMessage.Reason.BUSY);
      case 4 -> new SyncMessage.Request(list(5, this::need));
      case 5 ->
          new SyncMessage.Changes(oneIn(2) ? full() : new Changeset.Cleared(actor(), versions()));
      case 6 -> new SyncMessage.CatchingUp(List.of(actor()), oneIn(2));
      case 7 -> new SyncMessage.WantSnapshot();
      case 8 -> new SyncMessage.SnapshotPart(new byte[random.nextInt(9)]);
      case 9 -> new SyncMessage.SnapshotDone(random.nextInt(9));
      default -> new SyncMessage.RequestDone();
    };
  }

  /// Returns a changeset with arbitrary content for a requested version.
  private Changeset responseTo(Need requested) {
    return switch (requested) {
      case Need.Whole(var actor, var versions) when oneIn(3) ->
          new Changeset.Cleared(actor, versions);
      case Need.Whole(var actor, var versions) ->
          full(actor, new DbVersion(versions.first().value() + random.nextLong(versions.count())));
      case Need.Part(var actor, var version, _) when oneIn(5) ->
          new Changeset.Cleared(actor, VersionRange.single(version));
      case Need.Part(var actor, var version, _) -> full(actor, version);
    };
  }

  private SyncState state() {
    var versionsByActor = new TreeMap<ActorId, ActorVersions>();
    for (int i = random.nextInt(ACTORS); i > 0; i--) {
      versionsByActor.put(actor(), actorVersions());
    }
    return new SyncState(versionsByActor);
  }

  private ActorVersions actorVersions() {
    long head = counter(0);
    RangeSet gaps = head < 2 ? RangeSet.EMPTY : ranges(1, head - 1);
    var partials = new TreeMap<DbVersion, PartialVersion>();
    for (int i = random.nextInt(3); i > 0 && head > 0; i--) {
      long version = random.nextLong(head) + 1;
      long lastSeq = counter(0);
      if (!gaps.contains(version)) {
        partials.put(
            new DbVersion(version), new PartialVersion(ranges(0, lastSeq), new Seq(lastSeq)));
      }
    }
    return new ActorVersions(new DbVersion(head), gaps, partials);
  }

  private Need need() {
    return random.nextBoolean()
        ? new Need.Whole(actor(), versions())
        : new Need.Part(actor(), new DbVersion(counter(1)), ranges(0, WireFormat.COUNTER_MAX));
  }

  private Changeset.Full full() {
    return full(actor(), new DbVersion(counter(1)));
  }

  private Changeset.Full full(ActorId actor, DbVersion version) {
    long first = oneIn(2) ? 0 : counter(0);
    long last =
        Math.min(first + (oneIn(8) ? counter(0) : random.nextInt(5)), WireFormat.COUNTER_MAX);
    long lastSeq = oneIn(3) ? last : Math.min(last + counter(0), WireFormat.COUNTER_MAX);
    var change =
        new Change(
            "t",
            PackedKey.pack(List.of(SqlValue.of(counter(0)))),
            "c",
            SqlValue.of(random.nextLong()),
            counter(0),
            counter(0),
            new Seq(last));
    return new Changeset.Full(
        actor, version, List.of(change), SeqRange.of(first, last), new Seq(lastSeq), timestamp());
  }

  private VersionRange versions() {
    long first = counter(1);
    return VersionRange.of(first, Math.min(first + counter(0), WireFormat.COUNTER_MAX));
  }

  private RangeSet ranges(long first, long last) {
    RangeSet set = RangeSet.EMPTY;
    for (int i = random.nextInt(4); i > 0; i--) {
      long from = random.nextLong(first, last + 1);
      set = set.plus(from, oneIn(4) ? last : Math.min(last, from + random.nextInt(9)));
    }
    return set;
  }

  /// Returns one of a few actors, of which number 0 is the node under test, or occasionally NIL.
  private ActorId actor() {
    return oneIn(16) ? ActorId.NIL : Samples.actor(random.nextInt(ACTORS));
  }

  private NodeAddress address() {
    return TestCluster.address(random.nextInt(ACTORS));
  }

  private ClusterId cluster() {
    return oneIn(8) ? new ClusterId(0xffff) : ClusterId.DEFAULT;
  }

  private Timestamp timestamp() {
    return new Timestamp(
        switch (random.nextInt(5)) {
          case 0 -> random.nextLong();
          case 1 -> -1 - random.nextInt(3);
          case 2 -> 0xffff_ffff_0000_0000L - random.nextInt(3);
          default -> 1_000L << 32 | random.nextInt() & 0xffff_ffffL;
        });
  }

  private long counter(long min) {
    return switch (random.nextInt(8)) {
      case 0 -> WireFormat.COUNTER_MAX - random.nextInt(2);
      case 1 -> Math.max(min, WireFormat.COUNTER_MAX >> random.nextInt(62));
      case 2 -> (1L << 32) - 1 - random.nextInt(2);
      default -> min + random.nextInt(12);
    };
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  private <T> List<T> list(int max, Supplier<T> element) {
    var list = new ArrayList<T>();
    for (int i = random.nextInt(max + 1); i > 0; i--) {
      list.add(element.get());
    }
    return list;
  }
}
