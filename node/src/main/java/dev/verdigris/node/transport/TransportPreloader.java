package dev.verdigris.node.transport;

import dev.verdigris.net.TransportHandler;
import dev.verdigris.net.TransportStart;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.node.settings.GossipSettings;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// What the transport needs before it can listen, made by a thread of its own while the database is
/// opened: together they are most of a node's start.
public final class TransportPreloader implements AutoCloseable {
  /// @param identity that the transport shows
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

  /// Call when native libraries can be loaded.
  public static TransportPreloader begin(GossipSettings config, TransportHandler handler) {
    var ahead = new TransportPreloader(config, handler);
    Thread.ofPlatform().name("transport-ahead").daemon().start(ahead.made);
    return ahead;
  }

  /// Waits for it.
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

  /// Closes its sockets, if it could open them.
  @Override
  public void close() {
    try {
      made.get().start().close();
    } catch (ExecutionException _) {
      // Said to who asked for it, if anybody did.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
