package dev.verdigris.agent.users;

import dev.verdigris.access.Access;
import dev.verdigris.access.Grants;
import dev.verdigris.access.Identities;
import dev.verdigris.access.Identity;
import dev.verdigris.access.LoginGuard.Protocol;
import dev.verdigris.access.Policy;
import dev.verdigris.access.Resource;
import dev.verdigris.access.User;
import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.AdminRoute;
import dev.verdigris.component.Component;
import dev.verdigris.component.Metric;
import dev.verdigris.config.AccessConfig;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.node.peers.RecordRelay;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.transport.Addresses;
import dev.verdigris.store.database.ProtectedRecords;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the [Identities] of a node equal to the users of its configuration plus those of the
/// cluster, and executes the commands that change the latter. Thread-safe.
public final class UserDirectory implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(UserDirectory.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /// The longest wait for an expiry, because the wall clock may jump.
  private static final Duration EXPIRY_POLL_MAX = Duration.ofSeconds(10);

  /// The space with the [fingerprints][UserRecords#fingerprints] of removed users and credentials, and
  /// the times of their removal. It reaches a node that cannot store the removal itself.
  private static final String REVOKED = "revoked-credentials";

  /// Beyond this limit, the oldest fingerprints are deleted.
  private static final int REVOKED_MAX = 10_000;

  private final ProtectedRecords records;
  private final RecordRelay relay;
  private final String nodeName;
  private final Identities identities = new Identities(List.of());
  private final Semaphore changes = new Semaphore(0);
  private final Runnable unsubscribe;
  private final Thread thread;

  // Guarded by this.
  private AccessConfig config;
  private List<User> clusterUsers = List.of();
  private boolean hasHadClusterUsers;
  private @Nullable Instant nextExpiry;

  /// Loads the users that this node has stored, so that no listener starts without them.
  public UserDirectory(NodeContext node, AccessConfig config) {
    this.records = node.store().protectedRecords();
    this.relay = node.recordRelay();
    this.nodeName = nameOf(node);
    relay.follow(REVOKED, changes::release);
    this.config = config;
    this.unsubscribe = records.onChange(changes::release);
    load();
    this.thread = Thread.ofVirtual().name("users").start(this::followChanges);
  }

  /// Returns the name that `node list` shows, if the node has one, and its address.
  private static String nameOf(NodeContext node) {
    String address = Addresses.of(node.gossipAddress()).toString();
    TlsFiles tls = node.settings().gossip().tls();
    try {
      return tls == null
          ? address
          : NodeSubject.of(CertificateFiles.readCertificates(tls.server().certificate()).getFirst())
              .map(subject -> subject.name() + " (" + address + ")")
              .orElse(address);
    } catch (TlsException _) {
      return address;
    }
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
    var metrics = new ArrayList<Metric>();
    for (Protocol protocol : Protocol.values()) {
      Map<String, String> labels = Map.of("protocol", protocol.label());
      metrics.add(
          new Metric(
              Metric.Kind.COUNTER,
              "verdigris_login_failures_total",
              "Failed logins, by `protocol`: `http`, `postgres` or `consul`.",
              labels,
              () -> identities.guard().failureCount(protocol)));
      metrics.add(
          new Metric(
              Metric.Kind.COUNTER,
              "verdigris_permission_denials_total",
              "Requests that a user lacked a permission for, by `protocol`: `http`, `postgres` or"
                  + " `consul`.",
              labels,
              () -> identities.refusals().count(protocol)));
    }
    metrics.sort(Comparator.comparing(Metric::name));
    return metrics;
  }

  private void followChanges() {
    try {
      while (true) {
        awaitChangeOrExpiry();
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

  private void awaitChangeOrExpiry() throws InterruptedException {
    Instant expiry = nextExpiry();
    if (expiry == null) {
      changes.acquire();
      return;
    }
    boolean hasChanged = false;
    while (!hasChanged && Instant.now().isBefore(expiry)) {
      Duration wait =
          Collections.min(List.of(Duration.between(Instant.now(), expiry), EXPIRY_POLL_MAX));
      hasChanged = changes.tryAcquire(wait.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private synchronized @Nullable Instant nextExpiry() {
    return nextExpiry;
  }

  private synchronized void load() {
    Instant now = Instant.now();
    UserRecords stored = readUsers();
    var users = new ArrayList<User>();
    var expiries = new TreeSet<Instant>();
    for (String name : stored.names()) {
      try {
        Instant expiry = stored.expiry(name);
        if (expiry != null) {
          expiries.add(expiry);
        }
        users.add(
            expiry == null || now.isBefore(expiry)
                ? stored.user(name)
                : stored.user(name).withoutTokens());
      } catch (IllegalArgumentException invalid) {
        LOG.log(
            Level.WARNING,
            "skipped a cluster user name={0} reason={1}",
            name,
            invalid.getMessage());
      }
    }
    clusterUsers = users;
    nextExpiry = expiries.higher(now);
    hasHadClusterUsers = stored.isEnabled();
    publish();
  }

  private UserRecords readUsers() {
    var stored = new UserRecords(records.read(UserRecords.SPACE), nodeName);
    stored.removeRevoked(relay.received(REVOKED).keySet());
    stored.removeRevoked(records.read(REVOKED).keySet());
    return stored;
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

  private synchronized Optional<User> clusterUser(String name) {
    return clusterUsers.stream().filter(user -> user.name().equals(name)).findAny();
  }

  private void handle(UserRequest request, AdminHandler.Replies replies) throws IOException {
    switch (request) {
      case UserRequest.Add(var name, var fields) -> {
        requireAuthentication();
        requireNotConfigured(name);
        update(List.of(name), users -> users.add(name, fields));
        LOG.log(Level.INFO, "added a cluster user name={0}", name);
        warnAbout(name, fields, replies);
      }
      case UserRequest.Set(var name, var fields) -> {
        requireNotConfigured(name);
        if (!update(List.of(name), users -> users.set(name, fields))) {
          replies.reportUnchanged();
          return;
        }
        LOG.log(Level.INFO, "changed a cluster user name={0}", name);
        if (fields.revoke() == null && fields.token() == null && fields.password() == null) {
          warnAbout(name, fields, replies);
        }
      }
      case UserRequest.Remove(var name) -> {
        if (clusterUser(name).isEmpty()) {
          requireNotConfigured(name);
        }
        update(List.of(name), users -> users.remove(name));
        LOG.log(Level.INFO, "removed a cluster user name={0}", name);
      }
      case UserRequest.Replace(var replacements) -> {
        requireAuthentication();
        List<String> names = replacements.stream().map(UserRequest.Replacement::name).toList();
        names.forEach(this::requireNotConfigured);
        update(names, users -> replacements.forEach(users::replace));
        LOG.log(Level.INFO, "replaced cluster users count={0}", Integer.toString(names.size()));
      }
      case UserRequest.ListUsers() -> {
        for (UserReply user : describeAll()) {
          replies.send(user);
        }
      }
    }
  }

  /// Returns whether the edit has changed any record.
  private boolean update(List<String> names, Consumer<UserRecords> edit) {
    var revoked = new HashSet<String>();
    var hasChanged = new AtomicBoolean();
    records.update(
        UserRecords.SPACE,
        stored -> {
          var users = new UserRecords(stored, nodeName);
          names.forEach(name -> revoked.addAll(users.fingerprints(name).keySet()));
          var before = new TreeMap<>(stored);
          edit.accept(users);
          hasChanged.set(!before.equals(stored));
          names.forEach(name -> revoked.removeAll(users.fingerprints(name).keySet()));
        });
    load(); // The change is in effect on this node when the command returns.
    if (!revoked.isEmpty()) {
      records.update(REVOKED, all -> addRevoked(all, revoked));
    }
    return hasChanged.get();
  }

  private static void addRevoked(Map<String, String> all, Set<String> fingerprints) {
    String now = Instant.now().toString();
    all.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .limit(Math.max(0, all.size() + fingerprints.size() - REVOKED_MAX))
        .map(Map.Entry::getKey)
        .toList()
        .forEach(all::remove);
    fingerprints.forEach(each -> all.put(each, now));
  }

  private void warnAbout(String name, UserRequest.Changes fields, AdminHandler.Replies replies)
      throws IOException {
    Identity user = clusterUser(name).map(User::identity).orElse(null);
    if (user != null && user.influenceOnAllServices() != null) {
      replies.log(
          "the user "
              + name
              + " can influence every service, because "
              + user.influenceOnAllServices()
              + (user.policy() == null ? "; to limit it, use --services or --policy" : ""));
    }
    if (user != null && user.policy() != null && Boolean.TRUE.equals(fields.register())) {
      replies.log("--register has no effect while the user has a policy");
    }
    if (user != null) {
      warnAboutLimits(user, replies);
    }
  }

  /// Names the consequences of a user's limits that an operator may not expect.
  private static void warnAboutLimits(Identity user, AdminHandler.Replies replies)
      throws IOException {
    Grants grants = user.grants();
    Policy policy = user.policy();
    String subject = "the user " + user.name();
    if (policy == null) {
      if (user.name().equals(User.ANONYMOUS)) {
        replies.log(
            "requests without a token use this user only if it has a policy; add --policy FILE");
      }
      if (grants != null && grants.read().isEmpty() && grants.write().isEmpty()) {
        replies.log(
            subject
                + " has no policy and no grants, so it can read nothing; use --read or"
                + " --all-tables");
      }
      return;
    }
    if (grants == null) {
      replies.log(
          subject
              + " may also use all application tables, as far as its role allows; to limit that,"
              + " use --read and --write");
    }
    List<Resource> allowed =
        policy.rules().stream()
            .filter(rule -> rule.access() != Access.DENY)
            .map(Policy.Rule::resource)
            .toList();
    if (allowed.contains(Resource.SERVICE) && !allowed.contains(Resource.NODE)) {
      replies.log(
          "this policy can read no node, so lookups return no instances; add node_prefix \"\" {"
              + " policy = \"read\" }");
    }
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

  private synchronized List<UserReply> describeAll() {
    UserRecords stored = readUsers();
    var all = new ArrayList<UserReply>();
    config.users().forEach(user -> all.add(describe(user, "configuration", List.of(), null)));
    Set<String> names = Set.copyOf(stored.names());
    for (User user : clusterUsers) {
      if (names.contains(user.name())) {
        all.add(
            describe(
                user,
                isConfigured(user.name()) ? "overridden" : "cluster",
                stored.origins(user.name()),
                stored.expiry(user.name())));
      }
    }
    return all;
  }

  private static UserReply.Change describe(UserRecords.Origin origin) {
    return new UserReply.Change(origin.item(), origin.time(), origin.node());
  }

  private static UserReply describe(
      User user, String source, List<UserRecords.Origin> origins, @Nullable Instant expiry) {
    Grants grants = user.grants();
    Policy policy = user.policy();
    return new UserReply(
        user.name(),
        source,
        user.role().name().toLowerCase(Locale.ROOT),
        user.mayRegister() && user.policy() == null,
        grants == null ? null : grants.read(),
        grants == null ? null : grants.write(),
        !user.passwords().isEmpty(),
        user.passwords().isEmpty() ? null : user.passwords().getFirst().salt(),
        user.tokens().stream().map(UserRecords::idOf).toList(),
        expiry == null ? null : expiry.toString(),
        user.certificates(),
        policy == null ? null : policy.rules().stream().map(Policy.Rule::toHcl).toList(),
        user.identity().influenceOnAllServices(),
        origins.stream().map(UserDirectory::describe).toList());
  }

  @Override
  public void close() {
    unsubscribe.run();
    thread.interrupt();
  }
}
