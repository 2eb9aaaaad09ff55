package dev.verdigris.node.transport;

import dev.verdigris.net.PreparedTransport;
import dev.verdigris.net.TransportHandler;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.settings.GossipSettings;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Prepares the transport on a separate thread while the database is being opened. These two steps
/// account for most of a node's startup time.
public final class TransportPreloader implements AutoCloseable {
  /// @param identity the TLS identity that the transport presents
  public record Prepared(TlsIdentity identity, PreparedTransport start) {}

  private final FutureTask<Prepared> task;

  private TransportPreloader(GossipSettings config, TransportHandler handler) {
    task =
        new FutureTask<>(() -> {
          TlsIdentity identity = Certificates.read(config.tls());
          return new Prepared(identity, Transports.begin(config, identity, handler));
        });
  }

  /// Starts the preparation. The native libraries must be loadable by now.
  public static TransportPreloader begin(GossipSettings config, TransportHandler handler) {
    var preloader = new TransportPreloader(config, handler);
    Thread.ofPlatform().name("transport-preload").daemon().start(preloader.task);
    return preloader;
  }

  /// Waits until the transport is prepared.
  public Prepared get() throws TlsException, IOException, InterruptedException {
    try {
      return task.get();
    } catch (ExecutionException failure) {
      switch (failure.getCause()) {
        case TlsException problem -> throw problem;
        case IOException problem -> throw problem;
        case RuntimeException problem -> throw problem;
        case Error problem -> throw problem;
        case null, default -> throw new IllegalStateException(failure);
      }
    }
  }

  /// Closes the transport's sockets, if they were opened.
  @Override
  public void close() {
    try {
      task.get().start().close();
    } catch (ExecutionException _) {
      // get() reports this failure to its caller.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
