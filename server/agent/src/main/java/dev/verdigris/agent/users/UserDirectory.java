package dev.verdigris.agent.users;

import dev.verdigris.access.Grants;
import dev.verdigris.access.Identities;
import dev.verdigris.access.LoginGuard.Protocol;
import dev.verdigris.access.User;
import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.config.AccessConfig;
import dev.verdigris.store.database.ProtectedRecords;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the [Identities] of a node equal to the users of its configuration plus those of the
/// cluster, and executes the commands that change the latter. Thread-safe.
public final class UserDirectory implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(UserDirectory.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final ProtectedRecords records;
  private final Identities identities = new Identities(List.of());
  private final Semaphore changes = new Semaphore(0);
  private final Runnable unsubscribe;
  private final Thread thread;

  // Guarded by this.
  private AccessConfig config;
  private List<User> clusterUsers = List.of();
  private boolean hasHadClusterUsers;

  /// Loads the users that this node has stored, so that no listener starts without them.
  public UserDirectory(ProtectedRecords records, AccessConfig config) {
    this.records = records;
    this.config = config;
    this.unsubscribe = records.onChange(changes::release);
    load();
    this.thread = Thread.ofVirtual().name("users").start(this::followChanges);
  }

  public Identities identities() {
    return identities;
  }

  /// Applies a reloaded configuration.
  public synchronized void reconfigure(AccessConfig next) {
    config = next;
    publish();
  }

  public AdminRoute<UserRequest> adminRoute() {
    return new AdminRoute<UserRequest>(UserRequest::fromJson, this::handle);
  }

  public List<Metric> metrics() {
    return Stream.of(Protocol.values())
        .map(
            protocol ->
                new Metric(
                    Metric.Kind.COUNTER,
                    "verdigris_login_failures_total",
                    "Failed logins, by `protocol`: `http`, `postgres` or `consul`.",
                    Map.of("protocol", protocol.label()),
                    () -> identities.guard().failureCount(protocol)))
        .toList();
  }

  private void followChanges() {
    try {
      while (true) {
        changes.acquire();
        changes.drainPermits();
        try {
          load();
        } catch (RuntimeException failure) {
          Thread.sleep(RETRY_DELAY); // Ends the thread if the node is stopping.
          LOG.log(Level.WARNING, "cannot read the cluster users, retrying", failure);
          changes.release();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // closed
    }
  }

  private synchronized void load() {
    var stored = new UserRecords(records.read(UserRecords.SPACE));
    var users = new ArrayList<User>();
    for (String name : stored.names()) {
      try {
        users.add(stored.user(name));
      } catch (IllegalArgumentException invalid) {
        LOG.log(
            Level.WARNING,
            "skipped a cluster user name={0} reason={1}",
            name,
            invalid.getMessage());
      }
    }
    clusterUsers = users;
    hasHadClusterUsers = stored.isEnabled();
    publish();
  }

  private void publish() {
    identities.replaceUsers(
        Stream.concat(
                config.users().stream(),
                clusterUsers.stream().filter(user -> !isConfigured(user.name())))
            .toList(),
        Objects.requireNonNullElse(config.required(), hasHadClusterUsers));
  }

  private synchronized boolean isConfigured(String name) {
    return config.users().stream().anyMatch(user -> user.name().equals(name));
  }

  private synchronized boolean isInCluster(String name) {
    return clusterUsers.stream().anyMatch(user -> user.name().equals(name));
  }

  private void handle(UserRequest request, AdminHandler.Replies replies) throws IOException {
    switch (request) {
      case UserRequest.Add(var name, var fields) -> {
        requireAuthentication();
        requireNotConfigured(name);
        requireCurrentMembers(fields);
        update(users -> users.add(name, fields));
        LOG.log(Level.INFO, "added a cluster user name={0}", name);
      }
      case UserRequest.Set(var name, var fields) -> {
        requireNotConfigured(name);
        requireCurrentMembers(fields);
        update(users -> users.set(name, fields));
        LOG.log(Level.INFO, "changed a cluster user name={0}", name);
      }
      case UserRequest.Remove(var name) -> {
        if (!isInCluster(name)) {
          requireNotConfigured(name);
        }
        update(users -> users.remove(name));
        LOG.log(Level.INFO, "removed a cluster user name={0}", name);
      }
      case UserRequest.ListUsers() -> {
        for (Map<String, @Nullable Object> user : describeAll()) {
          replies.json(user);
        }
      }
    }
  }

  private void update(Consumer<UserRecords> edit) {
    records.update(UserRecords.SPACE, stored -> edit.accept(new UserRecords(stored)));
    load(); // The change is in effect on this node when the command returns.
  }

  /// A node cannot know that users exist before they have reached it, so only its configuration can
  /// keep it closed until then.
  private void requireAuthentication() {
    if (!identities.requiresToken()) {
      throw new IllegalArgumentException(
          "this node accepts clients without a token, and so would every new node until it has"
              + " received the users: set access.required = true on all nodes first");
    }
  }

  private void requireNotConfigured(String name) {
    if (isConfigured(name)) {
      throw new IllegalArgumentException(
          "the user " + name + " is defined in this node's configuration; change it there");
    }
  }

  private void requireCurrentMembers(UserRequest.Changes fields) {
    List<String> outdated = records.outdatedMembers();
    if (!outdated.isEmpty() && (fields.token() != null || fields.password() != null)) {
      throw new IllegalArgumentException(
          "the members at "
              + String.join(", ", outdated)
              + " run version 0.1.0, whose SQL clients could read the hashes; upgrade them first");
    }
  }

  private synchronized List<Map<String, @Nullable Object>> describeAll() {
    return Stream.concat(
            config.users().stream().map(user -> describe(user, "configuration")),
            clusterUsers.stream()
                .map(user -> describe(user, isConfigured(user.name()) ? "overridden" : "cluster")))
        .toList();
  }

  private static Map<String, @Nullable Object> describe(User user, String source) {
    Grants grants = user.grants();
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("name", user.name());
    json.put("source", source);
    json.put("role", user.role().name().toLowerCase(Locale.ROOT));
    json.put("register", user.mayRegister());
    json.put("read", grants == null ? null : grants.read());
    json.put("write", grants == null ? null : grants.write());
    json.put("password", !user.passwords().isEmpty());
    json.put("tokens", user.tokens().stream().map(UserRecords::idOf).toList());
    json.put("certificates", user.certificates());
    return json;
  }

  @Override
  public void close() {
    unsubscribe.run();
    thread.interrupt();
  }
}
