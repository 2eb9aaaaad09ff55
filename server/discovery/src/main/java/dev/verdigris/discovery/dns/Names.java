package dev.verdigris.discovery.dns;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.DNSOutput;
import org.xbill.DNS.Name;

/// Converts between DNS names and plain text. Unlike in a zone file, a dot is the only character
/// with a special meaning, and other characters are encoded as UTF-8.
final class Names {
  private static final int LABEL_BYTES_MAX = 63;
  private static final int NAME_BYTES_MAX = 255;

  private Names() {}

  /// Returns `labels.parent`, or null if a label is empty or the result is too long.
  static @Nullable Name tryChild(String labels, Name parent) {
    var out = new DNSOutput();
    for (String label : labels.split("\\.", -1)) {
      byte[] bytes = label.getBytes(UTF_8);
      if (bytes.length == 0 || bytes.length > LABEL_BYTES_MAX) {
        return null;
      }
      out.writeCountedString(bytes);
    }
    parent.toWire(out, null);
    try {
      return out.current() > NAME_BYTES_MAX ? null : new Name(out.toByteArray());
    } catch (IOException _) {
      return null;
    }
  }

  /// Like [#tryChild], for labels that are known to be valid.
  static Name child(String labels, Name parent) {
    Name name = tryChild(labels, parent);
    if (name == null) {
      throw new IllegalArgumentException("not a DNS name: " + labels + "." + parent);
    }
    return name;
  }

  /// Returns a host name, which may end with a dot, or null if it is not a valid DNS name.
  static @Nullable Name tryAbsolute(String host) {
    return tryChild(host.endsWith(".") ? host.substring(0, host.length() - 1) : host, Name.root);
  }

  /// Returns what follows each dot of `name`: `b.c` and `c` for `a.b.c`.
  static List<String> parents(String name) {
    var parents = new ArrayList<String>();
    for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
      parents.add(name.substring(dot + 1));
    }
    return parents;
  }

  /// Returns the labels of `name` in front of `origin`, with ASCII letters in lowercase.
  static List<String> labelsBelow(Name origin, Name name) {
    byte[] wire = name.toWireCanonical();
    int count = name.labels() - origin.labels();
    var labels = new ArrayList<String>(count);
    for (int at = 0; labels.size() < count; at += wire[at] + 1) {
      labels.add(new String(wire, at + 1, wire[at], UTF_8));
    }
    return labels;
  }
}
