package dev.verdigris.unix;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Provides an address for a Unix socket whose path may be too long. A socket address is limited to
/// about 100 bytes, whereas a path may have 4,096. For a longer path, this class creates a symbolic
/// link to the socket's directory in a private temporary directory, and removes it on [#close].
/// Sockets that were bound or connected through the link remain usable afterwards.
public final class SocketPath implements AutoCloseable {
  /// The limit on macOS. Linux allows four more bytes.
  static final int BYTES_MAX = 103;

  private final Path path;
  private final @Nullable Path link;

  private SocketPath(Path path, @Nullable Path link) {
    this.path = path;
    this.link = link;
  }

  /// @param socket the socket path; its directory must exist, but the socket need not
  /// @throws IOException if the path is too long and cannot be shortened with a link; the message
  ///     explains the remedy
  public static SocketPath to(Path socket) throws IOException {
    if (fits(socket)) {
      return new SocketPath(socket, null);
    }
    Path absolute = socket.toAbsolutePath();
    Path tempDirectory = null;
    Path link = null;
    try {
      tempDirectory = Files.createTempDirectory("vdg");
      link =
          Files.createSymbolicLink(
              tempDirectory.resolve("d"), Objects.requireNonNull(absolute.getParent()));
      Path shorter = link.resolve(absolute.getFileName());
      if (fits(shorter)) {
        return new SocketPath(shorter, link);
      }
    } catch (FileSystemException linkFailure) {
      // Report this in the same way as a link that is still too long.
    }
    remove(link);
    remove(tempDirectory);
    throw new IOException(
        "the socket path is "
            + bytes(absolute)
            + " bytes long, but the limit is "
            + BYTES_MAX
            + "; use a shorter path, such as /run/verdigris.sock");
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
      // Only an empty directory or a link remains, and the system eventually removes temporary
      // files.
    }
  }
}
