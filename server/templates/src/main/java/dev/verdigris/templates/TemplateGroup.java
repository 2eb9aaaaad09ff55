package dev.verdigris.templates;

import dev.verdigris.templates.Installer.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// The loop that makes the files of some templates, and the program that loads them, equal to the
/// results of their queries. The templates share a command, which runs once for all that have changed.
///
/// A file is written as soon as it is rendered. Only the command waits for its minimum interval.
/// Confined to one thread, except for [#status].
public final class TemplateGroup implements AutoCloseable {
  /// The interval at which a group checks whether the command of another has ended.
  private static final Duration BUSY_POLL_INTERVAL = Duration.ofMillis(20);

  private final List<LiveTemplate> members;
  private final Duration commandInterval;
  private final LongSupplier clock;
  private final Semaphore changeSignal = new Semaphore(0);
  private long commandAllowedAt;
  private boolean isCommandWanted;

  /// @param initial has the templates, which must be one of the lists from [#partition]
  /// @param clock returns a monotonic time in nanoseconds
  public TemplateGroup(
      List<TemplateStatus> initial,
      Function<Template, QuerySource> nodes,
      TemplateListener listener,
      LongSupplier clock) {
    this.members =
        initial.stream()
            .map(each ->
                new LiveTemplate(
                    each, nodes.apply(each.template()), listener, changeSignal::release))
            .toList();
    this.commandInterval =
        initial.stream()
            .map(each -> each.template().commandInterval())
            .max(Comparator.naturalOrder())
            .orElseThrow();
    this.clock = clock;
    this.commandAllowedAt = clock.getAsLong();
  }

  /// Groups templates by their command or, if they have none, by their check.
  static List<List<Template>> partition(List<Template> templates) {
    var groups = new LinkedHashMap<List<?>, List<Template>>();
    for (Template template : templates) {
      List<?> key;
      if (!template.command().isEmpty()) {
        key = List.of("command", template.command());
      } else if (!template.check().isEmpty()) {
        key = List.of("check", template.check());
      } else {
        key = List.of("target", template.target());
      }
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(template);
    }
    return List.copyOf(groups.values());
  }

  /// Runs until the thread is interrupted, then closes all subscriptions.
  void run() {
    try (this) {
      while (true) {
        if (changeSignal.tryAcquire(step(), TimeUnit.NANOSECONDS)) {
          changeSignal.drainPermits();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Updates every file and runs the command if necessary, without watching for changes.
  ///
  /// @return whether all templates are current
  boolean runOnce() throws InterruptedException {
    update(members, false);
    return status().stream().allMatch(each -> each.state() == TemplateStatus.State.CURRENT);
  }

  /// Performs the work that is due. Intended for callers with their own clock.
  ///
  /// @return the nanoseconds until the next step, unless a row changes first
  public long step() throws InterruptedException {
    long now = clock.getAsLong();
    members.forEach(member -> member.poll(now));
    update(due(now), true);

    long end = clock.getAsLong();
    long wait = isCommandWanted ? commandAllowedAt - end : Long.MAX_VALUE;
    for (LiveTemplate member : members) {
      wait = Math.min(wait, waitNanos(member, end));
    }
    return Math.clamp(wait, 0, LiveTemplate.POLL_INTERVAL.toNanos());
  }

  /// Content that follows a rejected one is probably bad too, so it is not left in place while the
  /// command has to wait.
  private long waitNanos(LiveTemplate member, long now) {
    long wait = member.waitNanos(now);
    return member.isRejectedByCommand() ? Math.max(wait, commandAllowedAt - now) : wait;
  }

  private List<LiveTemplate> due(long now) {
    List<LiveTemplate> due = members.stream().filter(each -> waitNanos(each, now) <= 0).toList();
    return members.stream()
        .filter(member -> !member.isRejectedByCommand() || commandAllowedAt - now <= 0)
        .filter(member -> due.stream().anyMatch(other -> goesWith(member, other)))
        .toList();
  }

  /// Files that change together are written together. Files that have failed are retried together,
  /// because each may be valid only with the other.
  private static boolean goesWith(LiveTemplate member, LiveTemplate due) {
    return member.equals(due)
        || (member.hasChange() && member.template().delays().equals(due.template().delays()))
        || (member.target().failure() != null && due.target().failure() != null);
  }

  private void update(List<LiveTemplate> due, boolean isLive) throws InterruptedException {
    Set<LiveTemplate> affected = new LinkedHashSet<>(due);
    // Content that is probably bad is not left in place while another group's command runs either.
    boolean isOnTrial = due.stream().anyMatch(LiveTemplate::isRejectedByCommand);
    List<Change> changes = render(due, isLive);
    if (isOnTrial) {
      Installer.COMMANDS.lockInterruptibly();
    }
    try {
      Installer.place(changes);
      isCommandWanted |= due.stream().anyMatch(member -> member.target().awaitsCommand());
      if (isCommandWanted && commandAllowedAt - clock.getAsLong() <= 0) {
        runCommand(affected, isLive);
      }
    } catch (RuntimeException bug) {
      affected.forEach(member -> member.recordBug(bug));
    } finally {
      if (isOnTrial) {
        Installer.COMMANDS.unlock();
      }
    }
    if (Thread.interrupted()) {
      throw new InterruptedException(); // it may have made a file operation fail
    }
    long now = clock.getAsLong();
    affected.forEach(member -> member.conclude(now));
  }

  private List<Change> render(List<LiveTemplate> due, boolean isLive) throws InterruptedException {
    var changes = new ArrayList<Change>();
    for (LiveTemplate member : due) {
      Content content = member.render(clock.getAsLong(), isLive);
      if (content != null) {
        member.markPending();
        changes.add(new Change(member.target(), content));
      }
    }
    return changes;
  }

  /// A live group does not wait for the command of another, so that it can go on writing its files.
  ///
  /// @param affected receives the templates for which the command runs
  private void runCommand(Set<LiveTemplate> affected, boolean isLive) throws InterruptedException {
    List<LiveTemplate> waiting =
        members.stream().filter(member -> member.target().awaitsCommand()).toList();
    if (waiting.isEmpty()) {
      isCommandWanted = false;
      return;
    }
    if (!isLive) {
      Installer.COMMANDS.lockInterruptibly();
    } else if (!Installer.COMMANDS.tryLock()) {
      commandAllowedAt = clock.getAsLong() + BUSY_POLL_INTERVAL.toNanos();
      return;
    }
    try {
      isCommandWanted = false;
      affected.addAll(waiting);
      Installer.load(waiting.stream().map(LiveTemplate::target).toList());
    } finally {
      Installer.COMMANDS.unlock();
    }
    commandAllowedAt = clock.getAsLong() + commandInterval.toNanos();
  }

  public List<TemplateStatus> status() {
    return members.stream().map(LiveTemplate::status).toList();
  }

  /// Returns the number of live queries that are being watched.
  public int subscriptionCount() {
    return members.stream().mapToInt(LiveTemplate::subscriptionCount).sum();
  }

  @Override
  public void close() {
    members.forEach(LiveTemplate::close);
  }
}
