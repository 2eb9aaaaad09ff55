package dev.verdigris.backup;

import static dev.verdigris.access.UserRecordNames.ENABLED;
import static dev.verdigris.access.UserRecordNames.NAME;
import static dev.verdigris.access.UserRecordNames.SPACE;

import dev.verdigris.access.UserRecordNames;
import dev.verdigris.backup.Restore.UnverifiedUsers;
import dev.verdigris.node.storage.BackupRejectedException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.ProtectedRecordsFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/// The changes that keep a backup from reviving access.
///
/// What the node's database has removed or changed since the backup is removed or changed again, as
/// a new transaction. Peers that have the original changes merge it without effect, and after a
/// reseed one node that knew of a removal suffices. Nothing that grants access is added, because
/// this node may have missed its removal.
final class UserRollback {
  private static final Set<String> POLICY_RECORDS =
      Set.of(
          UserRecordNames.POLICY,
          UserRecordNames.POLICY_MARK,
          UserRecordNames.ORIGIN + UserRecordNames.POLICY);

  private final Set<String> removed = new HashSet<>();
  private final Map<String, String> replaced = new HashMap<>();
  private final Set<String> affectedUsers = new TreeSet<>();
  private final Set<String> keptUsers = new TreeSet<>();
  private final Path database;
  private final Map<String, String> current;

  private UserRollback(Path database) {
    this.database = database;
    this.current = ifReadable(() -> ProtectedRecordsFile.read(database, SPACE), Map.of());
  }

  /// Returns the changes for a backup whose users are all discarded.
  static UserRollback withoutUsers(Path database) {
    var rollback = new UserRollback(database);
    rollback.keepAuthenticationRequired(Map.of());
    return rollback;
  }

  /// Compares a backup's users with those of the database that it will replace.
  ///
  /// @throws BackupRejectedException if the operator must decide about some users
  static UserRollback plan(Path backup, Path database, UnverifiedUsers decision) {
    var rollback = new UserRollback(database);
    Map<String, String> records = ProtectedRecordsFile.read(backup, SPACE);
    rollback.keepAuthenticationRequired(records);
    rollback.compare(backup, records, decision);
    return rollback;
  }

  private void keepAuthenticationRequired(Map<String, String> records) {
    String enabled = current.get(ENABLED);
    if (enabled != null && !records.containsKey(ENABLED)) {
      replaced.put(ENABLED, enabled);
    }
  }

  private void compare(Path backup, Map<String, String> records, UnverifiedUsers decision) {
    Map<String, String> owners = UserRecordNames.owners(records);
    List<String> differing =
        owners.keySet().stream()
            .filter(record -> !Objects.equals(records.get(record), current.get(record)))
            .toList();
    Set<String> superseded =
        ifReadable(
            () -> ProtectedRecordsFile.superseded(backup, database, SPACE, differing), Set.of());
    var unverified = new TreeSet<String>();
    for (String record : differing) {
      String user = Objects.requireNonNull(owners.get(record));
      String value = current.get(record);
      boolean isAccess =
          record.startsWith(NAME)
              || !UserRecordNames.property(record).startsWith(UserRecordNames.ORIGIN);
      if (isAccess) {
        (superseded.contains(record) ? affectedUsers : unverified).add(user);
      }
      if (!superseded.contains(record)) {
        continue;
      }
      if (value == null || record.startsWith(NAME)) { // or another account has the name now
        removed.add(record);
      } else {
        replaced.put(record, value);
      }
    }
    keepLaterPolicies(records);
    unverified.removeIf(user -> removed.contains(NAME + user));
    if (!unverified.isEmpty() && decision == UnverifiedUsers.REJECT) {
      throw new BackupRejectedException(
          "the node's database cannot tell whether these users of the backup, or their credentials,"
              + " were removed later: "
              + String.join(", ", unverified)
              + ". Add --unverified-users keep to accept them, and repeat any later removal unless"
              + " a peer that was not rolled back still runs. Or add --unverified-users remove,"
              + " which removes them from the whole cluster");
    }
    if (decision == UnverifiedUsers.REMOVE) {
      affectedUsers.addAll(unverified);
      owners.forEach((record, user) -> {
        if (unverified.contains(user)) {
          removed.add(record);
        }
      });
    } else {
      keptUsers.addAll(unverified);
    }
  }

  /// A policy limits its user, so one that was added after the backup must stay.
  private void keepLaterPolicies(Map<String, String> records) {
    UserRecordNames.owners(current)
        .forEach((record, user) -> {
          if (!record.startsWith(NAME)
              && POLICY_RECORDS.contains(UserRecordNames.property(record))
              && !records.containsKey(record)
              && Objects.equals(records.get(NAME + user), current.get(NAME + user))) {
            replaced.put(record, current.get(record));
            affectedUsers.add(user);
          }
        });
  }

  private <T> T ifReadable(Supplier<T> read, T otherwise) {
    try {
      return Files.exists(database) ? read.get() : otherwise;
    } catch (SqliteException | IllegalStateException _) {
      return otherwise; // which may be the reason for the restore
    }
  }

  boolean isEmpty() {
    return removed.isEmpty() && replaced.isEmpty();
  }

  /// Writes the changes to a copy of the backup.
  ///
  /// @param notes receives messages for the operator
  void applyTo(Path staged, List<String> notes) {
    if (!isEmpty()) {
      ProtectedRecordsFile.update(
          staged,
          SPACE,
          Snapshots.newActor(),
          Snapshots.clock(),
          records -> {
            records.putAll(replaced);
            records.keySet().removeAll(removed);
          });
    }
    if (!affectedUsers.isEmpty()) {
      notes.add(
          "these users did not get the backup's access back, because it was removed or changed: "
              + String.join(", ", affectedUsers));
    }
    if (!keptUsers.isEmpty()) {
      notes.add(
          "these users have the backup's access, even if it was removed later, unless a peer knows"
              + " of that: "
              + String.join(", ", keptUsers));
    }
  }
}
