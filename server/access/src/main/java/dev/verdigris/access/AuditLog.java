package dev.verdigris.access;

import dev.verdigris.access.AuditEvent.Action;
import dev.verdigris.access.AuditEvent.Target;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Logs which client has changed services or deleted keys, and passes that on to the service history.
/// Thread-safe, and never blocks.
///
/// The rate is limited for each user and action, so that a busy program does not hide a person's mistake.
public final class AuditLog {

  /// The limit per [#INTERVAL] for one user and action.
  static final int EVENTS_MAX = 200;

  /// At this number of pairs of user and action in an interval, further users share a limit.
  private static final int QUOTAS_MAX = 64;

  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final Logger LOG = System.getLogger("dev.verdigris.agent.AuditLog");

  private record Quota(String user, Action action) {}

  private final LongSupplier unixMillis;
  private final List<Consumer<AuditEvent>> listeners = new CopyOnWriteArrayList<>();

  // Guarded by this.
  private final Map<Quota, Integer> counts = new HashMap<>();
  private long intervalStartMillis;

  public AuditLog(LongSupplier unixMillis) {
    this.unixMillis = unixMillis;
  }

  /// @param listener runs on the thread that records an event, and must not block
  /// @return an action that removes the listener
  public Runnable addListener(Consumer<AuditEvent> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /// Records a request that has succeeded.
  public void record(String user, String client, Action action, Target target, String detail) {
    long now = unixMillis.getAsLong();
    int count = count(new Quota(user, action), now);
    if (count <= EVENTS_MAX) {
      publish(new AuditEvent(now, user, client, action, target, detail));
    } else if (count == EVENTS_MAX + 1) {
      publish(
          new AuditEvent(
              now,
              user,
              client,
              Action.EXCEED_LIMIT,
              Target.named(action.label()),
              "further ones are omitted for up to a minute"));
    }
  }

  private synchronized int count(Quota quota, long nowMillis) {
    if (Math.abs(nowMillis - intervalStartMillis) >= INTERVAL.toMillis()) {
      intervalStartMillis = nowMillis;
      counts.clear();
    }
    boolean isShared = counts.size() >= QUOTAS_MAX && !counts.containsKey(quota);
    return counts.merge(isShared ? new Quota("", quota.action) : quota, 1, Integer::sum);
  }

  /// The target and the detail come last, because a support bundle omits the rest of the line from there.
  private void publish(AuditEvent event) {
    Target target = event.target();
    LOG.log(
        Level.INFO,
        "client request {0} user={1} client={2}{3}",
        event.action().label(),
        event.user(),
        event.client(),
        field("service", target.service())
            + field("node", target.node())
            + field("target", target.name())
            + field("detail", event.detail()));
    listeners.forEach(each -> each.accept(event));
  }

  private static String field(String name, String value) {
    return value.isEmpty() ? "" : " " + name + "=" + value;
  }
}
