package dev.verdigris.migration;

import dev.verdigris.config.ConsulConfig;
import java.io.IOException;
import java.util.regex.Pattern;

/// Removes the settings and credentials with which a moved host's node connected to Consul. Repeatable.
final class Cleanup {
  /// Matches the keys below `consul.client`, as [BesideConsul] writes them.
  private static final Pattern CLIENT_SETTINGS =
      Pattern.compile("(?m)^client\\..*\\n|^\\[consul\\.client[].].*\\n(?:(?!\\s*\\[).*\\n)*\\n?");

  private Cleanup() {}

  /// The node keeps `consul.migration`, so it needs no restart, and still sees hosts that have not moved.
  static void run(LocalNode node, Report report) throws IOException {
    var file = new TakeOverFile(node);
    if (file.stage() != TakeOverFile.Stage.MOVED && file.stage() != TakeOverFile.Stage.FINISHED) {
      throw new MigrationException(
          "this host has not moved; run `verdigris consul take-over` first");
    }
    ConfigFragment settings = node.fragment(BesideConsul.FILE);
    String before = settings.read();
    boolean isClean = false;
    try {
      settings.write(CLIENT_SETTINGS.matcher(before).replaceAll(""));
      ConsulConfig rest = node.locator().readConfig().get(ConsulConfig.class);
      isClean = rest.token() == null && rest.tls() == null && rest.basicAuth() == null;
    } finally {
      if (!isClean) {
        settings.write(before);
      }
    }
    if (!isClean) {
      throw new MigrationException(
          "credentials in [consul.client] are also set outside "
              + settings.file()
              + "; remove them first");
    }
    file.markFinished();
    CopiedSecrets.of(node.config()).delete(CopiedSecrets.CLIENT);
    report.line("Removed the settings, token and key with which this node connected to Consul.");
  }
}
