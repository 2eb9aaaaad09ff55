package dev.verdigris.templates;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Determines the host name.
final class Hostname {
  private static final Path KERNEL = Path.of("/proc/sys/kernel/hostname");

  private Hostname() {}

  static String read() {
    try {
      return Files.readString(KERNEL).strip();
    } catch (IOException _) {
      // Not Linux. The fallback also resolves the address, which can be slow.
      try {
        return InetAddress.getLocalHost().getHostName();
      } catch (UnknownHostException _) {
        return "localhost";
      }
    }
  }
}
