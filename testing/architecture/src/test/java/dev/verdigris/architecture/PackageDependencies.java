package dev.verdigris.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Compares the dependencies between the engine's packages with the list of allowed ones.
final class PackageDependencies {
  static final String LIST = "testing/architecture/src/test/resources/engine-dependencies.txt";

  private PackageDependencies() {}

  /// @param allowed the lines of the list: sorted `from -> to` entries, and comments that start
  ///     with `#`
  static List<Finding> check(List<Bytecode> classes, List<String> allowed) {
    var findings = new ArrayList<Finding>();
    var listed = new TreeMap<String, Integer>();
    String last = "";
    for (int i = 0; i < allowed.size(); i++) {
      String edge = allowed.get(i).strip();
      if (edge.isEmpty() || edge.startsWith("#")) {
        continue;
      }
      if (edge.compareTo(last) <= 0) {
        findings.add(new Finding(LIST, i + 1, edge + ": keep the list sorted."));
      }
      last = edge;
      listed.put(edge, i + 1);
    }
    Map<String, Bytecode> used = used(classes);
    used.forEach((edge, bytecode) -> {
      if (!listed.containsKey(edge)) {
        findings.add(
            new Finding(
                bytecode.file(),
                lineOf(bytecode, edge),
                "new dependency "
                    + edge
                    + ": avoid it, or justify it in review and add it to "
                    + LIST
                    + "."));
      }
    });
    listed.forEach((edge, line) -> {
      if (!used.containsKey(edge)) {
        findings.add(new Finding(LIST, line, edge + ": nothing uses it; remove it."));
      }
    });
    return findings;
  }

  /// Returns every dependency of an engine package, with the first class that causes it.
  private static Map<String, Bytecode> used(List<Bytecode> classes) {
    var used = new TreeMap<String, Bytecode>();
    for (var bytecode : classes) {
      for (String name : bytecode.classes()) {
        if (bytecode.module().startsWith("engine/") && name.startsWith("dev/verdigris/")) {
          String to = Bytecode.packageOf(name);
          if (!to.equals(bytecode.packageName())) {
            used.putIfAbsent(bytecode.packageName() + " -> " + to, bytecode);
          }
        }
      }
    }
    return used;
  }

  private static int lineOf(Bytecode bytecode, String edge) {
    String to = edge.substring(edge.indexOf("> ") + 2).replace('.', '/');
    String directory = "dev/verdigris/" + to + "/";
    return bytecode.lineOf(member ->
        member.owner().startsWith(directory) || member.descriptor().contains("L" + directory));
  }
}
