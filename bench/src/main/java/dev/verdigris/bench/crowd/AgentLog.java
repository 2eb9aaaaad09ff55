package dev.verdigris.bench.crowd;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Follows the membership in the agent's log, which unlike a request costs the agent nothing. Not
/// thread-safe.
final class AgentLog {
  private static final Pattern EVENT =
      Pattern.compile("member (up|suspected|down) (?:name=\\S+ )?actor=(\\S+)");

  private final Path file;
  private final Set<String> members = new HashSet<>();
  private Verdicts verdicts = Verdicts.NONE;
  private long position;

  AgentLog(Path file) {
    this.file = file;
  }

  /// Returns the number of members that the agent knows, and has not declared down.
  int members() throws IOException {
    readNewLines();
    return members.size();
  }

  /// Returns the agent's verdicts since the last call.
  Verdicts takeVerdicts() throws IOException {
    readNewLines();
    Verdicts taken = verdicts;
    verdicts = Verdicts.NONE;
    return taken;
  }

  /// Must be called between two processes of the agent.
  void forgetMembers() throws IOException {
    readNewLines();
    members.clear();
  }

  private void readNewLines() throws IOException {
    String text;
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(position);
      text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    }
    int end = text.lastIndexOf('\n') + 1;
    position += end;
    for (Matcher event = EVENT.matcher(text).region(0, end); event.find(); ) {
      switch (event.group(1)) {
        case "up" -> members.add(event.group(2));
        case "suspected" -> verdicts = verdicts.plus(1, 0);
        default -> {
          members.remove(event.group(2));
          verdicts = verdicts.plus(0, 1);
        }
      }
    }
  }
}
