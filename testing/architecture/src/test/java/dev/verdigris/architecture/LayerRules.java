package dev.verdigris.architecture;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks that dependencies between the top-level directories point one way: `cli`, `server`,
/// `node`, `engine`.
final class LayerRules {
  /// The other layers that each layer may use.
  private static final Map<String, Set<String>> ALLOWED =
      Map.of(
          "engine", Set.of(),
          "clients", Set.of(),
          "sim", Set.of("engine"),
          "node", Set.of("engine"),
          "server", Set.of("engine", "node", "clients"),
          "cli", Set.of("engine", "node", "clients", "server", "sim"),
          "junit", Set.of("engine", "node"),
          "bench", Set.of("engine", "node", "clients", "server", "sim", "cli"),
          "testing", Set.of("engine", "node", "clients", "server", "sim", "cli"));

  private LayerRules() {}

  static List<Finding> check(List<Bytecode> classes) {
    var layerByClass = new HashMap<String, String>();
    classes.forEach(type -> layerByClass.put(type.name(), layerOf(type)));
    var findings = new ArrayList<Finding>();
    for (Bytecode type : classes) {
      String from = layerOf(type);
      for (String used : type.classes()) {
        String to = layerByClass.getOrDefault(used, from);
        if (!to.equals(from) && !ALLOWED.getOrDefault(from, Set.of()).contains(to)) {
          findings.add(
              new Finding(
                  type.file(),
                  type.lineOf(member -> member.owner().equals(used)),
                  from
                      + " must not depend on "
                      + to
                      + ", which contains "
                      + used.replace('/', '.')
                      + "."));
        }
      }
    }
    return findings;
  }

  private static String layerOf(Bytecode type) {
    return type.module().split("/")[0];
  }
}
