package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Service;
import java.util.List;

/// A service instance to register, with the checks that belong to it.
public record ServiceDefinition(Service service, List<CheckDefinition> checks) {
  public ServiceDefinition {
    checks = List.copyOf(checks);
  }
}
