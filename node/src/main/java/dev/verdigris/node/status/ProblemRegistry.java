package dev.verdigris.node.status;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/// The current problems of one actor. Thread-safe; no method blocks.
///
/// The part of the node that detects a problem either raises and clears it, or registers a source
/// that is polled. It also logs the problem, because the registry does not.
public final class ProblemRegistry {
  private final Map<ProblemCode, NodeProblem> raised = new EnumMap<>(ProblemCode.class);
  private final List<Supplier<List<NodeProblem>>> sources = new CopyOnWriteArrayList<>();

  /// Reports a problem until it is [cleared][#clear]. Raising it again replaces its message and
  /// keeps its start time.
  ///
  /// @return whether the problem is new
  public synchronized boolean raise(ProblemCode code, String message) {
    NodeProblem previous = raised.get(code);
    raised.put(
        code, new NodeProblem(code, previous == null ? Instant.now() : previous.since(), message));
    return previous == null;
  }

  /// Withdraws a raised problem.
  ///
  /// @return whether the problem had been raised
  public synchronized boolean clear(ProblemCode code) {
    return raised.remove(code) != null;
  }

  /// Adds a source of problems for the rest of the actor's lifetime.
  ///
  /// @param source called on any thread for each [#list]; must not block
  public void addSource(Supplier<List<NodeProblem>> source) {
    sources.add(source);
  }

  /// Returns the current problems, most severe first. The list is empty if the node has none.
  public List<NodeProblem> list() {
    List<NodeProblem> problems;
    synchronized (this) {
      problems = new ArrayList<>(raised.values());
    }
    sources.forEach(source -> problems.addAll(source.get()));
    problems.sort(Comparator.comparing(NodeProblem::code));
    return List.copyOf(problems);
  }

  /// Returns whether the node currently has a problem of this kind.
  public boolean has(ProblemCode code) {
    return list().stream().anyMatch(problem -> problem.code() == code);
  }
}
