package dev.verdigris.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.verdigris.model.MalformedMessageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The table and column names in one message. Each name is written once, in front of the fields
/// that refer to it by index.
final class NameTable {
  private final List<String> inOrder = new ArrayList<>();

  /// Never iterated, so its order cannot affect the encoding.
  private final Map<String, Integer> numbers = new HashMap<>();

  /// Returns the index of `name`, assigned from 0 in order of first use.
  int numberOf(String name) {
    Integer known = numbers.get(name);
    if (known != null) {
      return known;
    }
    int number = inOrder.size();
    inOrder.add(name);
    numbers.put(name, number);
    return number;
  }

  void write(WireWriter out) {
    out.count(inOrder.size(), WireFormat.NAMES_PER_MESSAGE_MAX, "names");
    for (String name : inOrder) {
      byte[] utf8 = name.getBytes(UTF_8);
      if (name.indexOf('\0') >= 0 || !new String(utf8, UTF_8).equals(name)) {
        throw new IllegalArgumentException(
            "table and column names must be valid Unicode without NUL: " + name);
      }
      out.lengthAndBytes(utf8, WireFormat.NAME_BYTES_MAX, "name bytes");
    }
  }

  static String[] read(WireReader in) throws MalformedMessageException {
    var names = new String[in.count(WireFormat.NAMES_PER_MESSAGE_MAX, 1, "names")];
    for (int i = 0; i < names.length; i++) {
      names[i] = readName(in, i);
    }
    return names;
  }

  /// @param index the position of the name in its message, for the error
  static String readName(WireReader in, int index) throws MalformedMessageException {
    byte[] utf8 = in.lengthAndBytes(WireFormat.NAME_BYTES_MAX, "name bytes");
    String name = new String(utf8, UTF_8);
    // SQLite would truncate the name at a NUL and so use a different table or column.
    if (name.indexOf('\0') >= 0 || !Arrays.equals(name.getBytes(UTF_8), utf8)) {
      throw new MalformedMessageException("name " + index + " is not valid UTF-8 or contains NUL");
    }
    return name;
  }
}
