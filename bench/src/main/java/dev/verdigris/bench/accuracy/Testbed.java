package dev.verdigris.bench.accuracy;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;

/// The hosts of one cluster, the bridge between them, and the means to break them. The bridge drops
/// the packets, so that no sender gets an error.
final class Testbed {
  static final int HOSTS = 5;

  /// How long all answers must be right before a fault counts as over.
  private static final Duration QUIET = Duration.ofSeconds(5);

  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration BLOCKED_PUT = Duration.ofSeconds(2);
  private static final int FILLING_PUTS_MAX = 5_000;

  final Product product;
  final Disk victimDisk;
  final List<Host> hosts = new ArrayList<>();

  private final String program;
  private final String bridge;
  private final Sampler sampler = new Sampler(this::usableFrom);

  /// Whether the first host is cut off from the instance on the second.
  private volatile BiPredicate<Host, Host> isBlocked = (_, _) -> false;

  private Check check = Check.HTTP;

  /// @param name a name for the bridge, of at most 14 characters, that starts no other bridge's name
  Testbed(Path directory, String name, Product product, String program, int size)
      throws IOException, InterruptedException {
    this.product = product;
    this.program = program;
    bridge = name;
    Isolation.execute("ip", "link", "add", bridge, "up", "type", "bridge");
    Isolation.execute(
        "nft",
        "add table bridge %1$s; add chain bridge %1$s faults { type filter hook forward priority 0; }"
            .formatted(bridge));
    for (int number = 1; number <= size; number++) {
      hosts.add(new Host(directory, bridge, number));
    }
    victimDisk = new Disk(hosts.getLast().disk());
  }

  /// Starts the cluster, and waits for right answers.
  ///
  /// @param query returns the DNS query with a message ID, which each of `asking` sends
  void start(List<Host> asking, IntFunction<byte[]> query)
      throws IOException, InterruptedException {
    product.start(program, hosts);
    sampler.start(asking, query);
    awaitRightAnswers();
  }

  void stop() {
    sampler.stop();
    hosts.forEach(Host::killAgent);
  }

  void copyLogs(Path directory) throws IOException {
    Files.createDirectories(directory);
    for (Host host : hosts) {
      if (Files.exists(host.log())) {
        Files.write(
            directory.resolve(bridge + host.number + ".log"), Files.readAllBytes(host.log()));
      }
    }
  }

  /// Returns the host that single-host faults strike. For Consul, it runs a client.
  Host victim() {
    return hosts.getLast();
  }

  /// Returns the victim and `others` of the first three hosts, sparing Consul's leader.
  List<Host> victimAnd(int others) throws IOException, InterruptedException {
    String leader =
        product == Product.CONSUL ? victim().request("GET", "/v1/status/leader", "") : "";
    var chosen = new ArrayList<>(hosts.subList(0, 3).reversed());
    chosen.sort(Comparator.comparing(host -> leader.contains(host.address + ":")));
    chosen.addFirst(victim());
    return List.copyOf(chosen.subList(0, 1 + others));
  }

  /// Gives every instance a check of another kind, and waits for right answers.
  void useCheck(Check newCheck) throws IOException, InterruptedException {
    if (newCheck == check) {
      return;
    }
    for (Host host : hosts) {
      host.defineService(newCheck, false);
      host.request("PUT", "/v1/agent/reload", "");
    }
    for (Host host : hosts) {
      long start = System.nanoTime();
      while (!hasReplacedCheck(host, newCheck)) {
        if (System.nanoTime() - start > RECOVERY_TIMEOUT.toNanos()) {
          throw host.failed("the check " + newCheck.id() + " did not replace " + check.id());
        }
        Thread.sleep(Sampler.INTERVAL);
      }
    }
    check = newCheck;
    awaitRightAnswers();
  }

  private boolean hasReplacedCheck(Host host, Check newCheck)
      throws IOException, InterruptedException {
    String checks = host.request("GET", "/v1/agent/checks", "");
    return checks.contains(newCheck.id()) && !checks.contains(check.id());
  }

  /// Waits until all hosts have given right answers for some seconds.
  void awaitRightAnswers() throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      Thread.sleep(Sampler.INTERVAL);
      long end = System.nanoTime() - Sampler.TIMEOUT.toNanos();
      List<Round> rounds = sampler.between(end - QUIET.toNanos(), end);
      if (end - start < QUIET.toNanos() || rounds.isEmpty()) {
        continue;
      }
      if (rounds.stream().allMatch(Round::isRight)) {
        return;
      }
      if (end - start > RECOVERY_TIMEOUT.toNanos()) {
        throw victim()
            .failed("answers are still wrong after " + RECOVERY_TIMEOUT.toSeconds() + " s");
      }
    }
  }

  /// Scores the time between two values of `System.nanoTime`. The last query must have timed out.
  Score score(long from, long to) {
    return Score.of(sampler.between(from, to), to);
  }

  /// Drops the packets to and from the victim that match one of the nftables expressions.
  void dropAtVictim(String... matches) throws IOException, InterruptedException {
    var rules = new ArrayList<String>();
    for (String match : matches) {
      rules.add("ip saddr " + victim().address + " " + match);
      rules.add("ip daddr " + victim().address + " " + match);
    }
    drop(rules, (_, _) -> false);
  }

  /// Drops all UDP packets between hosts. A host's DNS queries to its own agent do not cross the bridge.
  void dropUdp() throws IOException, InterruptedException {
    drop(List.of("ip protocol udp"), (_, _) -> false);
  }

  void blockVictimInstance() throws IOException, InterruptedException {
    drop(
        List.of("ip daddr " + victim().address + " tcp dport " + Instance.PORT),
        (from, to) -> to.equals(victim()) && !from.equals(to));
  }

  /// Drops the packets to the victim. No connection with it works, whichever side opens it.
  void dropToVictim() throws IOException, InterruptedException {
    drop(
        List.of("ip daddr " + victim().address),
        (from, to) -> from.equals(victim()) != to.equals(victim()));
  }

  /// Drops all packets between the victim and two hosts. For Consul, these are `server` and the
  /// other client.
  void separateVictimFrom(Host server) throws IOException, InterruptedException {
    List<Host> others = List.of(server, hosts.get(HOSTS - 2));
    String set = addressSet(others);
    drop(
        List.of(
            "ip saddr " + victim().address + " ip daddr " + set,
            "ip daddr " + victim().address + " ip saddr " + set),
        (from, to) ->
            (from.equals(victim()) && others.contains(to))
                || (to.equals(victim()) && others.contains(from)));
  }

  /// Drops all packets between `side` and the other hosts.
  void partition(List<Host> side) throws IOException, InterruptedException {
    partition(side, List.of());
  }

  /// In the same step, also drops all packets to and from `dead`.
  void partition(List<Host> side, List<Host> dead) throws IOException, InterruptedException {
    String set = addressSet(side);
    drop(
        List.of(
            "ip saddr " + set + " ip daddr != " + set,
            "ip daddr " + set + " ip saddr != " + set,
            "ip saddr " + addressSet(dead),
            "ip daddr " + addressSet(dead)),
        (from, to) -> side.contains(from) != side.contains(to) || dead.contains(to));
  }

  /// Includes an unused address, because nftables rejects an empty set.
  private static String addressSet(List<Host> members) {
    return members.stream().map(host -> "," + host.address).collect(joining("", "{0.0.0.1", "}"));
  }

  void repairNetwork() throws IOException, InterruptedException {
    drop(List.of(), (_, _) -> false);
  }

  /// Disconnects hosts before it kills their processes, so that no peer receives a reset.
  void kill(List<Host> victims) throws IOException, InterruptedException {
    for (Host host : victims) {
      host.setRunning(false);
      host.pauseAgent();
    }
    partition(victims);
    for (Host host : victims) {
      host.instance.stop();
      host.stopAgent(Signal.KILL);
    }
  }

  void boot(List<Host> victims) throws IOException, InterruptedException {
    repairNetwork();
    for (Host host : victims) {
      host.instance.start();
      host.startAgent();
      host.setRunning(true);
    }
  }

  /// Restarts each agent when the answers are right again after the previous one.
  void restartAgentsInTurn() throws IOException, InterruptedException {
    for (Host host : hosts) {
      host.stopAgent(Signal.TERM);
      host.startAgent();
      awaitRightAnswers();
    }
  }

  void restartAgentsAtOnce() throws IOException, InterruptedException {
    for (Host host : hosts) {
      host.signalAgent(Signal.TERM);
    }
    for (Host host : hosts) {
      host.awaitExit();
    }
    for (Host host : hosts) {
      host.startAgent();
    }
  }

  /// The last agent to stop has seen the others stop, and returns first.
  void stopAgentsAndStartInTurn(Duration interval) throws IOException, InterruptedException {
    for (Host host : hosts) {
      host.stopAgent(Signal.TERM);
    }
    for (Host host : hosts.reversed()) {
      host.startAgent();
      Thread.sleep(interval);
    }
  }

  /// Sets the metadata `probe_remotely` on all instances. Consul has no equivalent.
  void probeRemotely(boolean enabled) throws IOException, InterruptedException {
    if (product.isVerdigris()) {
      for (Host host : hosts) {
        host.defineService(check, enabled);
      }
      awaitRightAnswers();
    }
  }

  /// Starts a statement that occupies the victim's writer until its timeout, and waits until
  /// another write is blocked.
  Process startSlowWrite(int seconds) throws IOException, InterruptedException {
    String sql =
        "INSERT INTO numbers WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c)"
            + " SELECT count(*) FROM c";
    String config = Product.config(victim());
    Process write =
        victim().spawn(List.of(program, "exec", "--config", config, "--timeout=" + seconds, sql));
    while (write.isAlive()) {
      var put = new FutureTask<>(() -> put(""));
      if (!Thread.ofPlatform().daemon().start(put).join(BLOCKED_PUT)) {
        return write;
      }
      Thread.sleep(Sampler.INTERVAL);
    }
    throw victim().failed("the slow write did not block the writer");
  }

  /// Writes a new KV key at the victim.
  private String put(String value) throws IOException, InterruptedException {
    return victim().request("PUT", "/v1/kv/" + System.nanoTime(), value);
  }

  /// Fills the victim's disk and, for Verdigris, the free space inside its database and log.
  void fillDisk() throws IOException, InterruptedException {
    victimDisk.fill();
    if (product.isVerdigris()) {
      for (int bytes : List.of(20_000, 1, 1)) {
        putUntilDiskIsFull("x".repeat(bytes));
        victimDisk.fill();
      }
    }
  }

  private void putUntilDiskIsFull(String value) throws IOException, InterruptedException {
    for (int i = 0; i < FILLING_PUTS_MAX; i++) {
      try {
        put(value);
      } catch (IOException failure) {
        if (String.valueOf(failure.getMessage()).startsWith("HTTP status 5")) {
          return;
        }
        throw failure;
      }
    }
    throw victim().failed("writes still succeed on the full disk");
  }

  private void drop(List<String> matches, BiPredicate<Host, Host> blocked)
      throws IOException, InterruptedException {
    var script = new StringBuilder("flush chain bridge " + bridge + " faults");
    for (String match : matches) {
      // The hook sees the packets of every bridge.
      script.append(
          "; add rule bridge %1$s faults iifname \"%1$s*\" %2$s drop".formatted(bridge, match));
    }
    Isolation.execute("nft", script.toString());
    isBlocked = blocked;
  }

  private long usableFrom(Host asking) {
    return hosts.stream()
        .filter(host -> host.instance.works() && !isBlocked.test(asking, host))
        .mapToLong(host -> 1L << host.number)
        .sum();
  }
}
