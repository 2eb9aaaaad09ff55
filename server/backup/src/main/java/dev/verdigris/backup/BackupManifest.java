package dev.verdigris.backup;

import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.StagingDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The scheduled backups that a node has made, which are the only ones that it may delete.
///
/// It is stored next to the database, so that no backup or snapshot copies it to another node. The
/// file has a line for each component of the owner, and then one for each name.
///
/// @param names in the order of their creation, which a wrong clock does not affect
record BackupManifest(BackupOwner owner, List<String> names) {
  static final BackupManifest EMPTY =
      new BackupManifest(new BackupOwner("", "", Map.of()), List.of());

  /// Twice the highest `backup.keep`. Older names are dropped, so their files are never deleted.
  private static final int NAMES_MAX = 20_000;

  private static final int OWNER_LINES = 3;

  BackupManifest {
    names = List.copyOf(names.subList(Math.max(0, names.size() - NAMES_MAX), names.size()));
  }

  /// Returns [#EMPTY] if the file is missing or malformed.
  static BackupManifest read(Path database) throws IOException {
    Path file = fileOf(database);
    if (Files.notExists(file)) {
      return EMPTY;
    }
    List<String> lines =
        new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
            .lines()
            .map(String::strip)
            .toList();
    if (lines.size() < OWNER_LINES) {
      return EMPTY;
    }
    try {
      return new BackupManifest(
          new BackupOwner(lines.get(0), lines.get(1), parseHeads(lines.get(2))),
          lines.stream().skip(OWNER_LINES).filter(name -> !name.isEmpty()).distinct().toList());
    } catch (IllegalArgumentException _) {
      return EMPTY;
    }
  }

  private static Map<ActorId, Long> parseHeads(String line) {
    var heads = new HashMap<ActorId, Long>();
    for (String entry : line.split(" ", -1)) {
      String[] parts = entry.split("=", -1);
      if (parts.length != 2) {
        throw new IllegalArgumentException("not ACTOR=VERSION: " + entry);
      }
      heads.put(ActorId.parse(parts[0]), Long.parseLong(parts[1]));
    }
    return heads;
  }

  /// Replaces the file atomically.
  void write(Path database) throws IOException {
    String heads =
        owner.heads().entrySet().stream()
            .map(head -> head.getKey() + "=" + head.getValue())
            .collect(Collectors.joining(" "));
    var lines = new ArrayList<>(List.of(owner.node(), owner.cluster(), heads));
    lines.addAll(names);
    try (StagingDirectory staging = StagingDirectory.createFor(fileOf(database), ".partial")) {
      staging.publish(Files.write(staging.file("manifest"), lines));
    }
  }

  /// Returns the manifest of `current`, which is empty unless that continues this one's owner.
  BackupManifest inheritedBy(BackupOwner current) {
    return new BackupManifest(current, current.continues(owner) ? names : List.of());
  }

  BackupManifest with(String name) {
    return new BackupManifest(
        owner, Stream.concat(without(name).names.stream(), Stream.of(name)).toList());
  }

  BackupManifest without(String name) {
    return new BackupManifest(owner, names.stream().filter(each -> !each.equals(name)).toList());
  }

  private static Path fileOf(Path database) {
    return database.resolveSibling(database.getFileName() + "-backups");
  }
}
