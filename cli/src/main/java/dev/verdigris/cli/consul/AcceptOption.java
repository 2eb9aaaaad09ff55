package dev.verdigris.cli.consul;

import dev.verdigris.cli.support.CommandFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/// The option with which the operator accepts losses.
final class AcceptOption {
  @Option(
      names = "--accept",
      paramLabel = "LOSS",
      split = ",",
      description = "Accept the losses with this name, which is printed in brackets. Repeatable.")
  private List<String> names = new ArrayList<>();

  Set<Loss.Kind> kinds() {
    var byLabel = new TreeMap<String, Loss.Kind>();
    for (Loss.Kind each : Loss.Kind.values()) {
      byLabel.put(each.label(), each);
    }
    for (String name : names) {
      if (!byLabel.containsKey(name)) {
        throw new CommandFailedException(
            "--accept: no loss is named " + name + "; use " + String.join(", ", byLabel.keySet()));
      }
    }
    byLabel.keySet().retainAll(names);
    return Set.copyOf(byLabel.values());
  }
}
