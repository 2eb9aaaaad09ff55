package dev.verdigris.agent;

import dev.verdigris.access.Identities;
import dev.verdigris.admin.AdminSocket;
import dev.verdigris.node.storage.SnapshotStagingArea;
import dev.verdigris.config.AccessConfig;
import dev.verdigris.config.Config;
import dev.verdigris.config.PostgresConfig;
import dev.verdigris.http.HttpConfig;
import dev.verdigris.http.HttpLimits;
import dev.verdigris.http.HttpServer;
import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.ClusterId;
import dev.verdigris.net.QuicTransport;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreException;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGeneratorFactory;
import org.jspecify.annotations.Nullable;

/// What one actor is made of.
record NodeRuntime(
    ShutdownStack parts,
    Failure failure,
    Store store,
    Loop loop,
    HttpServer http,
    PostgresListeners postgres,
    ConfigReloader reloading,
    InetSocketAddress gossipAddress,
    TelemetryService observers,
    SnapshotReceiver snapshots) {
  private static final System.Logger LOG = System.getLogger(Agent.class.getName());
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /// @param latest what has been taken up of later configurations
  /// @param takesSnapshots whether the node may begin anew with a snapshot of a peer's database
  static NodeRuntime start(
      Config config, Config latest, StopRequest stopRequest, boolean takesSnapshots)
      throws AgentException, InterruptedException {
    var parts = new ShutdownStack();
    boolean started = false;
    try {
      NodeRuntime running = build(config, latest, stopRequest, takesSnapshots, parts);
      started = true;
      return running;
    } catch (IOException
        | UncheckedIOException
        | TlsException
        | StoreException
        | IllegalArgumentException problem) {
      throw new AgentException(String.valueOf(problem.getMessage()), problem);
    } catch (SqliteException problem) { // of what lies beside the database
      throw new AgentException(
          "cannot write beside the database, in "
              + config.db().subscriptions()
              + ": "
              + problem.getMessage(),
          problem);
    } finally {
      if (!started) {
        parts.close();
      }
    }
  }

  private static NodeRuntime build(
      Config config,
      Config latest,
      StopRequest stopRequest,
      boolean takesSnapshots,
      ShutdownStack parts)
      throws IOException, TlsException, AgentException, InterruptedException {
    var failure = new Failure();
    var clock = new HybridClock(NodeRuntime::unixNanos);
    var inbox = new Inbox();
    var lock = parts.add("lock of the database", DatabaseLock.take(config.db().path()));
    var end = new ActorResetHandler(lock, failure);
    NativeLibraries.prepare(config.db().path());
    var link = new PeerLink(inbox);
    var ahead = parts.add("new transport", TransportPreloader.begin(config.gossip(), link));
    RetiredDatabases former = prepareDatabase(config.db(), lock);
    var opened = new AtomicReference<@Nullable Store>();
    var producer = new LocalChangePublisher(opened, inbox);
    Store store =
        parts.add(
            "store",
            Stores.open(
                config.db(),
                config.perf(),
                ReaperConfigMapper.ofStore(config.reaper()),
                clock,
                new StoreEvents(producer, inbox, end)));
    opened.set(store);
    noteFence(store, lock.fence());
    long headFound = store.books().getOrDefault(store.actor(), ActorVersions.EMPTY).head().value();
    producer.start();
    parts.add("producer", producer::close);
    var schema = new SchemaReconciler(store, latest.db());
    schema.start();
    LiveQueries live =
        parts.add(
            "live queries", // before anything can change
            LiveQueries.open(store, LiveConfig.of(config.db().subscriptions())));

    TransportPreloader.Made made = ahead.get();
    QuicTransport transport = parts.add("transport", made.start().listen());
    InetSocketAddress gossip = Transports.advertised(config.gossip(), transport);
    var certificates =
        parts.add(
            "certificates",
            Certificates.watch(
                config.gossip().tls(), made.identity(), gossip.getAddress(), transport));
    var taker =
        new SnapshotReceiver(config.db(), schema, clock, takesSnapshots, failure::isOfActor);
    var sessions =
        parts.add(
            "syncs",
            new SyncSessions(
                transport, store, inbox, new SnapshotSender(config.db().path(), store), taker));
    link.attach(transport, sessions);

    var bootstrap = new Bootstrap(config.gossip().bootstrap(), gossip);
    var lag = new RecentLag(System::nanoTime);
    var observers = parts.add("observers", TelemetryService.of(config, store.actor()));
    var driver =
        parts.add(
            "driver",
            new Driver(
                transport,
                sessions,
                store,
                producer,
                bootstrap,
                inbox,
                lag,
                former,
                observers,
                failure::is));
    former.goOn(store);
    Loop loop =
        start(
            new Loop(
                node(config, store, gossip, clock),
                inbox,
                () -> new Moment(System.nanoTime()),
                transport.eventLoop(),
                effect -> end.after(driver, effect, headFound),
                failure::is),
            inbox,
            parts);
    var access = InternalApiToken.create();
    var identities = new Identities(access.with(latest.get(AccessConfig.class).users()));
    var http =
        parts.add(
            "http",
            HttpServer.start(
                httpConfig(config, latest.api(), identities),
                store,
                live,
                new NodeHealthProvider(store, loop, lag),
                observers));
    var postgres =
        PostgresListeners.start(
            config.get(PostgresConfig.class),
            store,
            identities,
            spillFolder(config),
            observers.sessions(),
            parts);
    var templates = parts.add("templates", TemplateFiles.of(config, http, access));
    var backups = parts.add("backups", Backups.of(config));
    parts.add(
        "endpoint for Prometheus",
        observers.serve(
            new MetricsCollector(
                loop,
                inbox,
                store,
                live,
                transport,
                producer,
                http,
                templates,
                backups,
                config.db().path())));
    ConfigReloader reload =
        new ReloadBindings(
                store,
                bootstrap,
                inbox,
                loop,
                transport,
                certificates,
                http,
                postgres,
                identities,
                access,
                observers,
                backups,
                templates,
                parts.add("services from Consul", ConsulSyncService.of(config, store)))
            .start(parts.add("configuration", new ConfigReloader(config, schema)), latest);
    var operations =
        new Operations(
            loop,
            inbox,
            store,
            live,
            schema,
            transport,
            producer,
            backups,
            templates,
            reload,
            whereabouts(config, http, gossip),
            stopRequest);
    parts.add("admin socket", AdminSocket.open(config.admin().udsPath(), operations));
    LOG.log(
        Level.INFO,
        "ready actor={0} api={1} gossip={2} admin={3}",
        store.actor(),
        http.localAddresses(),
        gossip,
        config.admin().udsPath());
    return new NodeRuntime(
        parts, failure, store, loop, http, postgres, reload, gossip, observers, taker);
  }

  private static Loop start(Loop loop, Inbox inbox, ShutdownStack parts) {
    loop.start();
    parts.add(
        "loop",
        () -> {
          inbox.put(new Inbox.Item.ForNode(new Input.Leave()));
          loop.close();
        });
    return loop;
  }

  private static LifecycleOperations.Whereabouts whereabouts(
      Config config, HttpServer http, InetSocketAddress gossip) {
    return new LifecycleOperations.Whereabouts(
        config.db().path(), http.localAddresses(), gossip, Instant.now());
  }

  private static NodeStateMachine node(
      Config config, Store store, InetSocketAddress address, HybridClock clock) {
    var self =
        new Identity(
            store.actor(),
            Addresses.of(address),
            clock.now(),
            new ClusterId(store.clusterId(), config.gossip().memberId()));
    var random =
        RandomGeneratorFactory.of("L64X128MixRandom").create(new SecureRandom().nextLong());
    return new NodeStateMachine(
        nodeConfig(config),
        self,
        store.books(),
        store.remembered(),
        store.standing(),
        clock,
        random);
  }

  static ProtocolConfig nodeConfig(Config config) {
    ProtocolConfig node = QueueSizes.OF_PROCESS.fit(ProtocolConfig.DEFAULT);
    return Transports.fitting(
        node.with(ReaperConfigMapper.ofCluster(config.reaper())), config.gossip());
  }

  private static RetiredDatabases prepareDatabase(Config.Db config, DatabaseLock lock)
      throws IOException {
    SnapshotStagingArea.clear(config.path());
    var former = new RetiredDatabases(config.path());
    if (lock.fence() > 0) {
      former.setAside();
      LiveQueries.forget(config.subscriptions());
    } else if (lock.actorEnded()) {
      Stores.takeIdentity(config, lock.lastOfEnded());
    }
    lock.nodeRuns();
    return former;
  }

  /// A node that was left behind joins anew, and takes nothing from others that are.
  private static void noteFence(Store store, long fence) {
    if (fence > 0) {
      store.keep(TombstoneGcState.joining(fence, Instant.now().getEpochSecond()));
    }
  }

  private static HttpConfig httpConfig(Config config, Config.Api latest, Identities identities) {
    return new HttpConfig(
        config.api().bindAddrs(),
        latest.endpointName(),
        identities,
        spillFolder(config),
        HttpLimits.DEFAULT);
  }

  /// For answers and data that wait and are too much for the memory.
  private static Path spillFolder(Config config) {
    return config.db().path().toAbsolutePath().resolveSibling("spill");
  }

  private static long unixNanos() {
    Instant now = Instant.now();
    return now.getEpochSecond() * NANOS_PER_SECOND + now.getNano();
  }
}
