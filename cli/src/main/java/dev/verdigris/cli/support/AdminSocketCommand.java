package dev.verdigris.cli.support;

import dev.verdigris.admin.AdminRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// Base class for commands that send one fixed request to the admin socket and print the response.
public abstract class AdminSocketCommand implements Callable<Integer> {
  private final AdminRequest request;
  @Spec private CommandSpec spec;

  /// @param request the admin request as JSON
  public AdminSocketCommand(AdminRequest request) {
    this.request = request;
  }

  @Override
  public final Integer call() {
    AdminOutput.send(spec, request);
    return ExitCode.OK;
  }
}
