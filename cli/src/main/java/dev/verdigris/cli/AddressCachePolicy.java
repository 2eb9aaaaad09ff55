package dev.verdigris.cli;

import java.security.Security;

/// Shortens the JVM's cache of host names, so that health checks and connections follow a name that
/// moves. By default, the JVM keeps an address for 30 seconds and a failure for 10.
final class AddressCachePolicy {
  /// The shortest interval of a check. Without any cache, the JVM would serialize lookups of one name.
  private static final String SECONDS = "1";

  private AddressCachePolicy() {}

  /// Must precede the first lookup of the process. An operator's system properties take precedence.
  static void apply() {
    Security.setProperty(
        "networkaddress.cache.ttl", System.getProperty("sun.net.inetaddr.ttl", SECONDS));
    Security.setProperty(
        "networkaddress.cache.negative.ttl",
        System.getProperty("sun.net.inetaddr.negative.ttl", SECONDS));
  }
}
