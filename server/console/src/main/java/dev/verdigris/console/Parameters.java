package dev.verdigris.console;

import java.util.List;
import java.util.Map;

/// The query string of a request. An invalid parameter throws [RequestRejectedException].
record Parameters(Map<String, List<String>> values) {
  List<String> all(String name) {
    return values.getOrDefault(name, List.of());
  }

  String text(String name) {
    List<String> given = all(name);
    if (given.size() != 1) {
      throw new RequestRejectedException(400, "specify the parameter " + name + " exactly once");
    }
    return given.getFirst();
  }

  long number(String name) {
    String text = text(name);
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException _) {
      throw new RequestRejectedException(400, name + " must be an integer, but is " + text);
    }
  }
}
