package dev.verdigris.discovery.definition;

import java.net.InetAddress;
import java.util.regex.Pattern;

/// The syntax of addresses, node names and metadata keys.
public final class Names {
  public static final int PORT_MAX = 65_535;

  private static final Pattern HOST_NAME =
      Pattern.compile("\\w[\\w-]{0,62}(\\.\\w[\\w-]{0,62})*\\.?");
  private static final Pattern DIGITS_AND_DOTS = Pattern.compile("[\\d.]+");
  private static final Pattern IPV4 = Pattern.compile("((0|[1-9]\\d{0,2})\\.){3}(0|[1-9]\\d{0,2})");
  private static final Pattern META_KEY = Pattern.compile("[\\w-]+");

  private Names() {}

  /// Returns whether `text` is a host name, or an IP address that a client can connect to.
  public static boolean isHost(String text) {
    if (text.length() > DefinitionLimits.NAME_CHARS_MAX) {
      return false;
    }
    if (!text.contains(":") && !DIGITS_AND_DOTS.matcher(text).matches()) {
      return HOST_NAME.matcher(text).matches();
    }
    try {
      return (text.contains(":") ? !text.startsWith("[") : IPV4.matcher(text).matches())
          && !InetAddress.ofLiteral(text).isAnyLocalAddress();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// Returns whether `text` may be the name of a node or a datacenter.
  public static boolean isNodeName(String text) {
    return text.length() <= DefinitionLimits.NAME_CHARS_MAX && HOST_NAME.matcher(text).matches();
  }

  public static String hostAndPort(String host, int port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  public static boolean isMetaKey(String key) {
    return key.length() <= DefinitionLimits.META_KEY_CHARS_MAX
        && META_KEY.matcher(key).matches()
        && !key.startsWith("consul-");
  }
}
