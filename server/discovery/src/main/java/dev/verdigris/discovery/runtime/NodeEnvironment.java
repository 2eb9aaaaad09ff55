package dev.verdigris.discovery.runtime;

import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.Probes;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.LocalView.Requirement;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.swim.MemberView;
import dev.verdigris.time.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The [Environment] of a real node: its clocks, threads and sockets.
record NodeEnvironment(
    NodeContext node, String release, CatalogStore store, Probes probes, BugReporter bugs)
    implements Environment {
  private static final String BOOT_ID = readBootId();

  private interface Query<T> {
    T get() throws InterruptedException;
  }

  private static String readBootId() {
    try {
      return DatabaseLock.bootId();
    } catch (IOException _) {
      return "";
    }
  }

  private static <T> T onEventLoop(Query<T> query) {
    try {
      return query.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new NodeStoppingException();
    }
  }

  @Override
  public ActorId actor() {
    return node.actor();
  }

  @Override
  public NodeAddress gossipAddress() {
    return Addresses.of(node.gossipAddress());
  }

  @Override
  public String bootId() {
    return BOOT_ID;
  }

  @Override
  public Moment now() {
    return new Moment(System.nanoTime());
  }

  @Override
  public long unixMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public long hybridMillis() {
    return node.hybridTime().unixMillis();
  }

  @Override
  public RandomGenerator newRandom() {
    return new SplittableRandom();
  }

  @Override
  public TaskQueue newQueue(String name) {
    return new Worker(name, bugs);
  }

  @Override
  public List<MemberView> members() {
    return onEventLoop(node::members);
  }

  @Override
  public List<MemberView> hosts() {
    return onEventLoop(node::hosts);
  }

  @Override
  public void restoreMembers(List<MemberUpdate> members) {
    var _ =
        onEventLoop(() -> {
          node.restoreMembers(members);
          return true;
        });
  }

  @Override
  public int localHealthScore() {
    return onEventLoop(node::protocolStats).swim().health();
  }

  @Override
  public void followMembership(
      BiConsumer<Identity, List<MemberView>> initial, Consumer<Event> listener) {
    // On the event loop, so that no event falls between the list and the listener.
    var _ =
        onEventLoop(() ->
            node.inspect(machine -> {
              initial.accept(machine.self(), machine.members());
              node.addMembershipListener(listener);
              return true;
            }));
  }

  @Override
  public boolean isCaughtUp() {
    return node.catchUp().isCaughtUp() || node.catchUp().hasGivenUp();
  }

  @Override
  public boolean mayActOnAbsentRows() {
    return node.view().meets(Requirement.CAUGHT_UP);
  }

  @Override
  public boolean hasEverCaughtUp() {
    return node.catchUp().hasEverCaughtUp();
  }

  @Override
  public boolean isUnableToApply() {
    return node.isUnableToApply();
  }

  @Override
  public Duration sinceCatchUpBegan() {
    return node.catchUp().elapsed();
  }

  @Override
  public boolean isReady() {
    return node.catchUp().isReady();
  }

  @Override
  public void followCatchUp(Runnable listener) {
    node.catchUp().whenReady(listener);
    node.catchUp().whenCaughtUp(listener);
  }

  @Override
  public void sendHealth(NodeAddress to, HealthPacket packet) {
    node.sendHealth(to, packet);
  }

  @Override
  public void setHealthReceiver(Consumer<HealthPacket> receiver) {
    node.setHealthReceiver(receiver);
  }

  @Override
  public void reportNameConflict(@Nullable String message) {
    var _ =
        message == null
            ? node.problems().clear(ProblemCode.DUPLICATE_NODE_NAME)
            : node.problems().raise(ProblemCode.DUPLICATE_NODE_NAME, message);
  }

  @Override
  public void reportBug(Throwable failure) {
    bugs.accept(failure);
  }
}
