package dev.verdigris.unix;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A way to a Unix socket that systems take: an address has room for some 100 bytes, a path may
/// have 4,096. A longer one leads through a link to its folder, in a private folder of the
/// system's for temporary files, for as long as this is open. Connections and sockets that were
/// made outlive it.
public final class SocketPath implements AutoCloseable {
  /// On macOS; Linux takes four more.
  static final int BYTES_MAX = 103;

  private final Path path;
  private final @Nullable Path link;

  private SocketPath(Path path, @Nullable Path link) {
    this.path = path;
    this.link = link;
  }

  /// @param socket need not exist; its folder must
  /// @throws IOException if the path is too long and no link to its folder can be made; the
  ///     message says what to do
  public static SocketPath to(Path socket) throws IOException {
    if (fits(socket)) {
      return new SocketPath(socket, null);
    }
    Path place = socket.toAbsolutePath();
    Path made = null;
    Path link = null;
    try {
      made = Files.createTempDirectory("vdg");
      link = Files.createSymbolicLink(made.resolve("d"), Objects.requireNonNull(place.getParent()));
      Path shorter = link.resolve(place.getFileName());
      if (fits(shorter)) {
        return new SocketPath(shorter, link);
      }
    } catch (FileSystemException refused) {
      // As if the link were too long as well.
    }
    remove(link);
    remove(made);
    throw new IOException(
        "the path has "
            + bytes(place)
            + " bytes, and that of a socket may"
            + " have "
            + BYTES_MAX
            + ": use a shorter one, such as /run/verdigris.sock");
  }

  private static boolean fits(Path path) {
    return bytes(path) <= BYTES_MAX;
  }

  private static int bytes(Path path) {
    return path.toString().getBytes(StandardCharsets.UTF_8).length;
  }

  public UnixDomainSocketAddress address() {
    return UnixDomainSocketAddress.of(path);
  }

  @Override
  public void close() {
    if (link != null) {
      remove(link);
      remove(link.getParent());
    }
  }

  private static void remove(@Nullable Path leftover) {
    try {
      if (leftover != null) {
        Files.deleteIfExists(leftover);
      }
    } catch (IOException failure) {
      // An empty folder or a link, which the system removes some day.
    }
  }
}
