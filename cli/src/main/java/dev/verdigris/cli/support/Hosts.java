package dev.verdigris.cli.support;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.HostReply;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import java.util.List;

/// Reads the hosts for the commands that only add their names or states to another response.
public final class Hosts {
  private Hosts() {}

  /// Returns no hosts if the node rejects the request, as 0.6.0 does. That closes the connection,
  /// so this opens its own.
  public static List<HostReply> ifAvailable(Target target) {
    try (AdminClient admin = target.admin()) {
      return BasicCommand.HOSTS.fetch(admin, HostReply::fromJson);
    } catch (ClientException _) {
      return List.of();
    }
  }
}
