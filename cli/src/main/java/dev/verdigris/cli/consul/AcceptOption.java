package dev.verdigris.cli.consul;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.migration.Loss;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/// The option with which the operator accepts losses.
final class AcceptOption {
  @Option(
      names = "--accept",
      paramLabel = "LOSS",
      split = ",",
      description = "Accept the losses with this name, which is printed in brackets. Repeatable.")
  private List<String> names = new ArrayList<>();

  Predicate<Loss> accepted() {
    var labels = new TreeSet<String>();
    for (Loss.Kind each : Loss.Kind.values()) {
      labels.add(each == Loss.Kind.SETTING ? Loss.SETTING_PREFIX + "NAME" : each.label());
    }
    for (String name : names) {
      if (!labels.contains(name) && !name.startsWith(Loss.SETTING_PREFIX)) {
        throw new CommandFailedException(
            "--accept: no loss is named " + name + "; use " + String.join(", ", labels));
      }
    }
    return loss -> names.contains(loss.name());
  }
}
