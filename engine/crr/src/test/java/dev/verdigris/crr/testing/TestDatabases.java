package dev.verdigris.crr.testing;

import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;

/// The in-memory databases of one test, which are closed together.
public final class TestDatabases implements AutoCloseable {
  private final HybridClock clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
  private final List<TestDatabase> opened = new ArrayList<>();

  /// Returns the clock that the databases share by default. Only its logical part advances.
  public HybridClock clock() {
    return clock;
  }

  public TestDatabase open(long id) {
    return open(id, clock);
  }

  public TestDatabase open(long id, HybridClock ownClock) {
    opened.add(TestDatabase.inMemory(id, ownClock));
    return opened.getLast();
  }

  public List<TestDatabase> all() {
    return List.copyOf(opened);
  }

  /// Gives every database the versions that it is missing.
  public void sync() {
    opened.forEach(to -> opened.forEach(from -> TestDatabase.sendMissing(from, to)));
  }

  @Override
  public void close() {
    opened.forEach(TestDatabase::close);
  }
}
