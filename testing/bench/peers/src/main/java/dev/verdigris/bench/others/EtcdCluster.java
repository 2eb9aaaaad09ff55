package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Cluster;
import dev.verdigris.bench.comparison.ServerProcess;
import dev.verdigris.bench.comparison.Session;
import dev.verdigris.bench.comparison.Site;
import dev.verdigris.cli.nodes.Waiting;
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

/// Three nodes of etcd; the first leads. A row's key is `group/number`.
final class EtcdCluster implements Cluster {
  /// What etcd takes by default.
  private static final int ROWS_PER_TRANSACTION = 128;

  private static final int TRANSACTIONS_UNDER_WAY = 32;
  private static final Duration ANSWER_MAX = Duration.ofSeconds(60);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// @param port for clients
  /// @param peerPort for the other nodes
  record Node(String name, ServerProcess process, Path config, Path data, int port, int peerPort) {
    String url() {
      return "http://127.0.0.1:" + port;
    }

    String peerUrl() {
      return "http://127.0.0.1:" + peerPort;
    }

    /// Stays with this node. It cuts clients off that ask too often whether it still lives.
    Client connect() {
      return Client.builder().endpoints(url()).keepaliveWithoutCalls(false).build();
    }

    /// @param state `new` for a new cluster, `existing` for one that it joins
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

  /// Whether a new node has not answered yet.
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
    boolean isLed =
        Waiting.until(
            () -> {
              nodes.forEach(node -> node.process().requireRunning());
              byLeader.clear();
              nodes.forEach(
                  node -> {
                    if (leads(node)) {
                      byLeader.addFirst(node);
                    } else {
                      byLeader.addLast(node);
                    }
                  });
              return leads(byLeader.getFirst());
            },
            PAUSE,
            ANSWER_MAX);
    if (!isLed) {
      throw nodes.getFirst().process().failed("has no leader");
    }
    return new EtcdCluster(version, List.copyOf(byLeader));
  }

  private static boolean leads(Node node) {
    try (Client client = node.connect()) {
      StatusResponse status = answer(client.getMaintenanceClient().statusMember(node.url()));
      return status.getLeader() == status.getHeader().getMemberId();
    } catch (IOException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static <T> T answer(CompletableFuture<T> answer)
      throws IOException, InterruptedException {
    try {
      return answer.get(ANSWER_MAX.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failure) {
      throw new IOException("etcd does not do it", failure);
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
  public String promise() {
    return "answers when two of three nodes have it (Raft). unsafe-no-fsync does not wait for"
        + " the disk; serializable reads are answered by the node itself. Clients share a"
        + " connection";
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
    private static final GetOption ITSELF = GetOption.builder().withSerializable(true).build();

    @Override
    public void write(int group, int number) throws IOException, InterruptedException {
      answer(rows.put(key(group, number), ROW));
    }

    @Override
    public void transact(int group, int first, int count) throws IOException, InterruptedException {
      answer(begin(group, first, count));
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
      var found = answer(rows.get(key(group, number), ITSELF)).getKvs();
      if (found.size() != 1 || !found.getFirst().getValue().equals(ROW)) {
        throw new IOException("read " + found);
      }
    }

    @Override
    public void close() {
      // The connection is that of all.
    }
  }

  @Override
  public Watch watch(int group, IntConsumer told) throws InterruptedException {
    var begun = new CountDownLatch(1);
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
                    begun.countDown();
                  }
                  response
                      .getEvents()
                      .forEach(
                          event -> {
                            String key =
                                event.getKeyValue().getKey().toString(StandardCharsets.UTF_8);
                            told.accept(Integer.parseInt(key.substring(key.indexOf('/') + 1)));
                          });
                });
    if (!begun.await(ANSWER_MAX.toSeconds(), TimeUnit.SECONDS)) {
      throw nodes.get(1).process().failed("does not begin to tell of rows");
    }
    return watcher::close;
  }

  @Override
  public void fill(int group, int rows) throws IOException, InterruptedException {
    var session = new EtcdSession(clients.getFirst().getKVClient());
    var underWay = new ArrayDeque<CompletableFuture<?>>();
    for (int from = 0; from < rows; from += ROWS_PER_TRANSACTION) {
      underWay.add(session.begin(group, from, Math.min(ROWS_PER_TRANSACTION, rows - from)));
      if (underWay.size() == TRANSACTIONS_UNDER_WAY) {
        answer(underWay.remove());
      }
    }
    for (CompletableFuture<?> last : underWay) {
      answer(last);
    }
  }

  @Override
  public boolean isHeldBySpare(int group, int rows) {
    try {
      long held =
          answer(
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
      return held == rows;
    } catch (IOException _) {
      return false;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// The others are told that the old one is gone and a new one comes.
  @Override
  public void replaceSpare() throws IOException, InterruptedException {
    Node spare = nodes.getLast();
    var members = clients.getFirst().getClusterClient();
    for (Member member : answer(members.listMember()).getMembers()) {
      if (member.getName().equals(spare.name())) {
        answer(members.removeMember(member.getId()));
      }
    }
    answer(members.addMember(List.of(URI.create(spare.peerUrl()))));
    Site.delete(spare.data());
    spare.configure("existing", nodes);
    spare.process().start();
    isJoining = true;
    Thread.ofVirtual().name("etcd-nudge").start(this::writeWhileJoining);
  }

  /// A node that has got a snapshot refuses its own announcement with "too many requests" until
  /// it has applied one more write. In a cluster at rest it would never come to serve.
  private void writeWhileJoining() {
    try (Session session = connect()) {
      while (isJoining && nodes.getLast().process().isRunning()) {
        session.write(0, 0);
        Thread.sleep(PAUSE);
      }
    } catch (IOException | InterruptedException _) {
      // Who waits for the node says that it does not come.
    }
  }

  @Override
  public void close() {
    clients.forEach(Client::close);
  }
}
