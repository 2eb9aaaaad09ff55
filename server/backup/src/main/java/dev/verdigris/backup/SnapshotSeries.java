package dev.verdigris.backup;

import dev.verdigris.crr.types.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Creates the scheduled snapshots of one node, named `DATABASE-NODE-TIME.db`, and retains the most
/// recent ones. It deletes only those in its [BackupManifest], so any nodes may share a target.
///
/// Only one thread may use it at a time, except for [#unmanaged].
public final class SnapshotSeries {
  private static final System.Logger LOG = System.getLogger(SnapshotSeries.class.getName());

  private static final DateTimeFormatter SUFFIX =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z.db'").withZone(ZoneOffset.UTC);

  /// Keeps a name below the 255 bytes that file systems allow.
  private static final int NODE_CHARS_MAX = 128;

  private final Path database;
  private final BackupTarget target;
  private final int keep;
  private final Supplier<BackupOwner> owner;
  private final String prefix;
  private final Pattern namePattern;

  /// Null until the first snapshot. It is ahead of the file while the database's disk is full.
  private volatile @Nullable BackupManifest updated;

  /// @param keep the number of snapshots to retain, at least 1
  /// @param owner returns the current owner, whose cluster ID can change while the node runs
  public SnapshotSeries(Path database, BackupTarget target, int keep, Supplier<BackupOwner> owner) {
    this.database = database;
    this.target = target;
    this.keep = keep;
    this.owner = owner;
    this.prefix = String.valueOf(database.getFileName()).replaceFirst("\\.[^.]+$", "") + "-";
    // Up to 0.5.0, names had no node.
    this.namePattern = Pattern.compile(Pattern.quote(prefix) + "([\\w.-]+-)?\\d{8}T\\d{6}Z\\.db");
  }

  /// @param findings see [Backup#run]
  public record CreatedSnapshot(String name, List<Finding> findings) {}

  /// Returns the creation time of this node's latest snapshot, or null if the target has none.
  public @Nullable Instant latest() throws IOException {
    List<String> own = listedOf(manifest());
    return own.isEmpty()
        ? null
        : SUFFIX.parse(own.getLast().substring(suffixStart(own.getLast())), Instant::from);
  }

  /// Creates a snapshot. Call [#prune] next, which also stores the manifest.
  ///
  /// @throws dev.verdigris.node.storage.BackupRejectedException if the backup is not possible
  public CreatedSnapshot add(Instant now, BooleanSupplier stop) throws IOException {
    BackupManifest manifest = manifest();
    String name = prefixOf(manifest.owner().node()) + SUFFIX.format(now);
    if (isTaken(name)) {
      throw new IOException(
          "the backup "
              + name
              + " already exists; check whether another node has this node's name");
    }
    manifest = freeSpace(manifest);
    List<Finding> findings = target.add(database, name, stop);
    updated = manifest.with(name);
    return new CreatedSnapshot(name, findings);
  }

  /// Deletes this node's oldest snapshots while the target needs space, but never its newest.
  private BackupManifest freeSpace(BackupManifest manifest) throws IOException {
    BackupManifest remaining = manifest;
    while (target.needsSpace(database)) {
      List<String> own = listedOf(remaining);
      if (own.size() <= 1) {
        break;
      }
      target.remove(own.getFirst());
      LOG.log(
          System.Logger.Level.WARNING, "deleted a backup to free space name={0}", own.getFirst());
      remaining = remaining.without(own.getFirst());
    }
    return remaining;
  }

  /// Deletes this node's oldest snapshots that exceed the retention count.
  ///
  /// @param newest the snapshot that was just created
  /// @throws IOException if the target does not list it, or a deletion fails
  public void prune(String newest) throws IOException {
    BackupManifest manifest = manifest();
    try {
      List<String> own = listedOf(manifest);
      if (!own.contains(newest)) {
        throw new IOException("the destination does not list the new backup " + newest);
      }
      for (String name : own.subList(0, Math.max(0, own.size() - keep))) {
        target.remove(name);
        LOG.log(System.Logger.Level.INFO, "deleted an old backup name={0}", name);
        manifest = manifest.without(name);
      }
    } finally {
      updated = manifest;
      manifest.write(database);
    }
  }

  /// Returns the sorted names of the snapshots that neither this node nor a peer will delete. Each
  /// node judges those that have its own name. Thread-safe.
  ///
  /// @param nodes the names of the cluster's nodes
  public List<String> unmanaged(Collection<String> nodes) throws IOException {
    List<String> listed = list(prefix);
    BackupManifest manifest = manifest();
    Set<String> own = Set.copyOf(manifest.names());
    var ofPeers = new HashSet<>(nodes.stream().map(this::prefixOf).toList());
    ofPeers.remove(prefixOf(manifest.owner().node()));
    return listed.stream()
        .filter(name -> !own.contains(name))
        .filter(name -> !ofPeers.contains(name.substring(0, suffixStart(name))))
        .sorted()
        .toList();
  }

  private BackupManifest manifest() throws IOException {
    BackupManifest known = updated;
    return (known == null ? BackupManifest.read(database) : known).inheritedBy(owner.get());
  }

  private boolean isTaken(String name) {
    try {
      return list(name).contains(name);
    } catch (IOException _) {
      return false; // A bucket may allow only uploads. The upload reports any other problem.
    }
  }

  /// Returns those of the manifest's snapshots that the target has, oldest first.
  private List<String> listedOf(BackupManifest manifest) throws IOException {
    Set<String> listed = Set.copyOf(list(prefixOf(manifest.owner().node())));
    return manifest.names().stream().filter(listed::contains).toList();
  }

  private List<String> list(String start) throws IOException {
    return target.names(start, namePattern.asMatchPredicate());
  }

  private String prefixOf(String node) {
    String safe = node.replaceAll("[^\\w.-]", "_");
    return prefix + safe.substring(0, Math.min(safe.length(), NODE_CHARS_MAX)) + "-";
  }

  private static int suffixStart(String name) {
    return name.lastIndexOf('-') + 1;
  }
}
