package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Deployment;
import dev.verdigris.bench.comparison.Session;
import dev.verdigris.bench.harness.ServerProcess;
import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.cli.nodes.Polling;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch.Watcher;
import io.etcd.jetcd.cluster.Member;
import io.etcd.jetcd.maintenance.StatusResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/// A three-node etcd cluster whose first node is the leader. Row keys have the form `group/number`.
final class EtcdCluster implements Deployment {
  /// The default limit that etcd sets on operations per transaction.
  private static final int ROWS_PER_TRANSACTION = 128;

  private static final int TRANSACTIONS_IN_FLIGHT = 32;
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// One etcd node.
  ///
  /// @param port the client port
  /// @param peerPort the port for traffic between nodes
  record Node(String name, ServerProcess process, Path config, Path data, int port, int peerPort) {
    String url() {
      return "http://127.0.0.1:" + port;
    }

    String peerUrl() {
      return "http://127.0.0.1:" + peerPort;
    }

    /// Connects to this node only. Idle keepalives are off because etcd disconnects clients that
    /// send too many.
    Client connect() {
      return Client.builder().endpoints(url()).keepaliveWithoutCalls(false).build();
    }

    /// Writes the node's configuration file.
    ///
    /// @param state `new` to create a cluster, `existing` to join one
    void configure(String state, List<Node> all) throws IOException {
      Files.writeString(
          config,
          """
          name: %1$s
          data-dir: %2$s
          listen-client-urls: %3$s
          advertise-client-urls: %3$s
          listen-peer-urls: %4$s
          initial-advertise-peer-urls: %4$s
          initial-cluster: %5$s
          initial-cluster-state: %6$s
          unsafe-no-fsync: true
          log-level: warn
          """
              .formatted(
                  name,
                  data,
                  url(),
                  peerUrl(),
                  all.stream()
                      .map(node -> node.name() + "=" + node.peerUrl())
                      .collect(Collectors.joining(",")),
                  state));
    }
  }

  private final String version;
  private final List<Node> nodes;
  private final List<Client> clients;

  /// Whether a replacement node has yet to respond.
  private volatile boolean isJoining;

  private EtcdCluster(String version, List<Node> nodes) {
    this.version = version;
    this.nodes = nodes;
    this.clients = nodes.stream().map(Node::connect).toList();
  }

  static EtcdCluster start(String version, List<Node> nodes)
      throws IOException, InterruptedException {
    for (Node node : nodes) {
      node.configure("new", nodes);
      node.process().start();
    }
    var byLeader = new ArrayList<Node>();
    boolean hasLeader =
        Polling.until(
            () -> {
              nodes.forEach(node -> node.process().requireRunning());
              byLeader.clear();
              nodes.forEach(node -> {
                if (isLeader(node)) {
                  byLeader.addFirst(node);
                } else {
                  byLeader.addLast(node);
                }
              });
              return isLeader(byLeader.getFirst());
            },
            PAUSE,
            RESPONSE_TIMEOUT);
    if (!hasLeader) {
      throw nodes.getFirst().process().failed("has no leader");
    }
    return new EtcdCluster(version, List.copyOf(byLeader));
  }

  private static boolean isLeader(Node node) {
    try (Client client = node.connect()) {
      StatusResponse status = await(client.getMaintenanceClient().statusMember(node.url()));
      return status.getLeader() == status.getHeader().getMemberId();
    } catch (IOException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static <T> T await(CompletableFuture<T> response)
      throws IOException, InterruptedException {
    try {
      return response.get(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      throw new IOException("etcd request failed or timed out", failure);
    }
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static ByteSequence key(int group, int number) {
    return bytes(group + "/" + number);
  }

  @Override
  public String version() {
    return version;
  }

  @Override
  public String writeGuarantee() {
    return "acknowledges a write once two of three nodes have it (Raft). unsafe-no-fsync disables"
        + " fsync; serializable reads are served locally. Clients share a connection";
  }

  @Override
  public List<ServerProcess> nodes() {
    return nodes.stream().map(Node::process).toList();
  }

  @Override
  public Session connect() {
    return new EtcdSession(clients.getFirst().getKVClient());
  }

  private record EtcdSession(KV rows) implements Session {
    private static final ByteSequence ROW = bytes(VALUE);
    private static final GetOption LOCAL_READ = GetOption.builder().withSerializable(true).build();

    @Override
    public void write(int group, int number) throws IOException, InterruptedException {
      await(rows.put(key(group, number), ROW));
    }

    @Override
    public void transact(int group, int first, int count) throws IOException, InterruptedException {
      await(begin(group, first, count));
    }

    CompletableFuture<?> begin(int group, int first, int count) {
      var puts = new Op[count];
      for (int i = 0; i < count; i++) {
        puts[i] = Op.put(key(group, first + i), ROW, PutOption.DEFAULT);
      }
      return rows.txn().Then(puts).commit();
    }

    @Override
    public void read(int group, int number) throws IOException, InterruptedException {
      var found = await(rows.get(key(group, number), LOCAL_READ)).getKvs();
      if (found.size() != 1 || !found.getFirst().getValue().equals(ROW)) {
        throw new IOException("read " + found);
      }
    }

    @Override
    public void close() {
      // All sessions share one connection, which stays open.
    }
  }

  @Override
  public Watch watch(int group, IntConsumer onRow) throws InterruptedException {
    var started = new CountDownLatch(1);
    ByteSequence prefix = bytes(group + "/");
    Watcher watcher =
        clients
            .get(1)
            .getWatchClient()
            .watch(
                prefix,
                WatchOption.builder().isPrefix(true).withCreateNotify(true).build(),
                response -> {
                  if (response.isCreatedNotify()) {
                    started.countDown();
                  }
                  response
                      .getEvents()
                      .forEach(event -> {
                        String key = event.getKeyValue().getKey().toString(StandardCharsets.UTF_8);
                        onRow.accept(Integer.parseInt(key.substring(key.indexOf('/') + 1)));
                      });
                });
    if (!started.await(RESPONSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw nodes.get(1).process().failed("did not confirm the watch");
    }
    return watcher::close;
  }

  @Override
  public void fill(int group, int rows) throws IOException, InterruptedException {
    var session = new EtcdSession(clients.getFirst().getKVClient());
    var inFlight = new ArrayDeque<CompletableFuture<?>>();
    for (int from = 0; from < rows; from += ROWS_PER_TRANSACTION) {
      inFlight.add(session.begin(group, from, Math.min(ROWS_PER_TRANSACTION, rows - from)));
      if (inFlight.size() == TRANSACTIONS_IN_FLIGHT) {
        await(inFlight.remove());
      }
    }
    for (CompletableFuture<?> last : inFlight) {
      await(last);
    }
  }

  @Override
  public boolean spareHasRows(int group, int rows) {
    try {
      long rowCount =
          await(
                  clients
                      .getLast()
                      .getKVClient()
                      .get(
                          bytes(group + "/"),
                          GetOption.builder()
                              .isPrefix(true)
                              .withCountOnly(true)
                              .withSerializable(true)
                              .build()))
              .getCount();
      isJoining = false;
      return rowCount == rows;
    } catch (IOException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Removes the old member from the cluster and registers a new one before starting it.
  @Override
  public void replaceSpare() throws IOException, InterruptedException {
    Node spare = nodes.getLast();
    var members = clients.getFirst().getClusterClient();
    for (Member member : await(members.listMember()).getMembers()) {
      if (member.getName().equals(spare.name())) {
        await(members.removeMember(member.getId()));
      }
    }
    await(members.addMember(List.of(URI.create(spare.peerUrl()))));
    TempDirectory.delete(spare.data());
    spare.configure("existing", nodes);
    spare.process().start();
    isJoining = true;
    Thread.ofVirtual().name("etcd-nudge").start(this::writeWhileJoining);
  }

  /// Keeps writing until the new node responds. A node that has received a snapshot rejects its own
  /// announcement with "too many requests" until it has applied one more write, so it would never
  /// start serving in an idle cluster.
  private void writeWhileJoining() {
    try (Session session = connect()) {
      while (isJoining && nodes.getLast().process().isRunning()) {
        session.write(0, 0);
        Thread.sleep(PAUSE);
      }
    } catch (IOException | InterruptedException _) {
      // The caller that waits for the node reports the failure.
    }
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
  }
}
