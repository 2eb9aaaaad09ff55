package dev.verdigris.node.transport;

import dev.verdigris.net.TransportHandler;
import dev.verdigris.net.TransportStart;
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
  public record Made(TlsIdentity identity, TransportStart start) {}

  private final FutureTask<Made> made;

  private TransportPreloader(GossipSettings config, TransportHandler handler) {
    made =
        new FutureTask<>(
            () -> {
              TlsIdentity identity = Certificates.read(config.tls());
              return new Made(identity, Transports.begin(config, identity, handler));
            });
  }

  /// Starts the preparation. The native libraries must be loadable by now.
  public static TransportPreloader begin(GossipSettings config, TransportHandler handler) {
    var ahead = new TransportPreloader(config, handler);
    Thread.ofPlatform().name("transport-preload").daemon().start(ahead.made);
    return ahead;
  }

  /// Waits until the transport is prepared.
  public Made get() throws TlsException, IOException, InterruptedException {
    try {
      return made.get();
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
      made.get().start().close();
    } catch (ExecutionException _) {
      // get() reports this failure to its caller.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
