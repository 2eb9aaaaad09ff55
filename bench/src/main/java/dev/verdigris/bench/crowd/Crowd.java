package dev.verdigris.bench.crowd;

import dev.verdigris.bench.receiver.Load;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.time.WallClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The members around the agent: a cluster in one data center that has formed before the agent joins.
/// The network between them loses nothing.
///
/// One thread controls the crowd. The methods that [Member] uses are confined to the [#loop].
final class Crowd implements AutoCloseable {
  static final String HOST = "127.0.0.1";
  static final InetAddress LOOPBACK = InetAddress.ofLiteral(HOST);

  /// The latency zone of all members. It is the lowest, so the agent adopts it.
  static final int ZONE = 1;

  static final Duration ONE_WAY = Duration.ofNanos(200_000);
  static final Duration ROUND_TRIP = ONE_WAY.multipliedBy(2);
  static final WallClock WALL_CLOCK = () -> ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());

  private static final int BOOTSTRAP_PEERS = 3;
  private static final int UPDATES_PER_PACKET = 20;
  private static final Duration INTRODUCTION_INTERVAL = Duration.ofMillis(10);

  final InetSocketAddress agentSocket;
  final NodeAddress agentAddress;
  final PacedLoop loop = new PacedLoop();
  final SharedStore store = new SharedStore();
  final BroadcastPruner pruner;
  final VerdictsOnAgent verdicts;

  private final int size;
  private final SplittableRandom random = new SplittableRandom();
  private final List<AgentLink> links = new ArrayList<>();
  private final List<MemberUpdate> updates = new ArrayList<>();
  private final List<Member> members = new ArrayList<>();
  private final Map<NodeAddress, Member> byAddress = new HashMap<>();
  private final Set<RumorId> pushedToAgent = new HashSet<>();
  private volatile boolean isPartitioned;
  private @Nullable Identity agent;
  private int writes;
  private int statusChanges;

  /// What the members have written since the start.
  ///
  /// @param pushed the transactions of both kinds that were sent to the agent by broadcast
  /// @param failing the names of the members whose check is critical
  record Written(int writes, int statusChanges, int pushed, Set<String> failing) {}

  Crowd(int size, InetSocketAddress agentSocket) {
    this.size = size;
    this.agentSocket = agentSocket;
    agentAddress = Addresses.of(agentSocket);
    pruner = new BroadcastPruner(size);
    verdicts = new VerdictsOnAgent(agentAddress);
  }

  /// Binds the members' sockets and starts their protocols. Each gets a certificate of its own.
  void start(CertificateAuthority authority) throws IOException, InterruptedException {
    Timestamp generation = now();
    List<TlsIdentity> identities =
        IntStream.range(0, size).parallel().mapToObj(i -> certify(authority, nameOf(i))).toList();
    for (int i = 0; i < size; i++) {
      var actor = new ActorId(random.nextLong(), random.nextLong());
      links.add(new AgentLink(this, identities.get(i)));
      var identity = new Identity(actor, links.getLast().address(), generation, ClusterId.DEFAULT);
      updates.add(new MemberUpdate(identity, 0, Liveness.ALIVE, List.of(), ZONE));
      store.commit(actor, Rows.register(nameOf(i), actor), now());
      store.addAnnouncement(MemberHealth.initialLog(identity));
    }
    var knowledge =
        new Member.Knowledge(
            updates.stream().map(each -> new PersistedMember(each, ROUND_TRIP)).toList(),
            ActorRecords.of(store.versionsSince(0)).versionVector());
    for (int i = 0; i < size; i++) {
      Identity identity = updates.get(i).member();
      var member = new Member(this, nameOf(i), identity, links.get(i), knowledge, random.split());
      members.add(member);
      byAddress.put(identity.address(), member);
      links.get(i).attach(member);
    }
    members.forEach(Member::start);
    loop.start();
  }

  static Timestamp now() {
    return Timestamp.ofUnixNanos(WALL_CLOCK.unixNanos());
  }

  private static String nameOf(int index) {
    return "member" + index;
  }

  private static TlsIdentity certify(CertificateAuthority authority, String name) {
    var subject = new NodeSubject(name, name);
    KeyPair keys = CertificateAuthority.newLeafKeys();
    var names = new CertificateNames(List.of(LOOPBACK), List.of());
    var credentials =
        new Credentials(
            keys.getPrivate(),
            List.of(authority.certifyNode(subject, names, keys.getPublic(), Instant.now())));
    return new TlsIdentity(
        credentials, List.of(authority.credentials().certificate()), credentials);
  }

  List<NodeAddress> bootstrap() {
    return updates.stream().limit(BOOTSTRAP_PEERS).map(each -> each.member().address()).toList();
  }

  Member memberAt(NodeAddress address) {
    return Objects.requireNonNull(byAddress.get(address));
  }

  void setAgent(Identity identity) {
    agent = identity;
    pruner.setAgent(identity.actor());
  }

  void onPushToAgent(Message.Push push) {
    pruner.onPushToAgent(push, loop.schedule.now());
    push.rumors().forEach(rumor -> pushedToAgent.add(RumorId.of(rumor.changeset())));
  }

  /// Returns the agent's incoming and outgoing connections, as the members' transports count them.
  long connections() {
    return links.stream().mapToLong(AgentLink::connections).sum();
  }

  boolean isPartitioned() {
    return isPartitioned;
  }

  /// While it is partitioned, the agent exchanges no messages with any member.
  void setPartitioned(boolean partitioned) {
    isPartitioned = partitioned;
  }

  /// Returns the gossip port of the member with this index.
  int portOf(int member) {
    return links.get(member).address().port();
  }

  /// Stops the members with these indexes as if their hosts had halted, until [#thawAll].
  void freeze(List<Integer> indexes) {
    loop.execute(() -> indexes.forEach(index -> members.get(index).freeze()));
  }

  void thawAll() {
    loop.execute(() -> members.forEach(Member::thaw));
  }

  /// Has one member gossip the whole member list to the agent, if that has sent a packet yet.
  void introduceAll() {
    loop.execute(() -> {
      Identity to = agent;
      if (to == null) {
        return;
      }
      Duration delay = Duration.ZERO;
      for (List<MemberUpdate> part :
          updates.stream().gather(Gatherers.windowFixed(UPDATES_PER_PACKET)).toList()) {
        loop.schedule.after(delay, () -> members.getFirst().introduceTo(to, part));
        delay = delay.plus(INTRODUCTION_INTERVAL);
      }
    });
  }

  /// Starts the periodic digests of the members that relay health announcements to the agent.
  void startRelays() {
    loop.execute(() -> {
      ActorId target = Objects.requireNonNull(agent).actor();
      members.forEach(member -> member.health.keepRunningIfRelayingTo(target));
    });
  }

  /// Makes random members make the changes of a load, from now on for `duration`.
  void startLoad(Load load, Duration duration) {
    loop.execute(() -> {
      repeat(load.registrations(), duration, member -> member.register(++writes));
      repeat(load.rows(), duration, member -> member.write(Rows.insert(++writes)));
      repeat(
          load.statusChanges(),
          duration,
          member -> {
            statusChanges++;
            member.toggleStatus();
          });
    });
  }

  private void repeat(int perSecond, Duration duration, Consumer<Member> action) {
    long count = duration.toMillis() * perSecond / 1_000;
    for (long i = 0; i < count; i++) {
      Member member = members.get(random.nextInt(size));
      loop.schedule.after(duration.multipliedBy(i).dividedBy(count), () -> action.accept(member));
    }
  }

  Written written() {
    return loop.call(() ->
        new Written(
            writes,
            statusChanges,
            pushedToAgent.size(),
            members.stream()
                .filter(Member::isFailing)
                .map(member -> member.name)
                .collect(Collectors.toSet())));
  }

  @Override
  public void close() {
    loop.close();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      links.forEach(link -> threads.execute(link::close));
    }
  }
}
