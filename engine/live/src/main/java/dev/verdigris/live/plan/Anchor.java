package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Select;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The rows of a frame that have some keys of tables in common, as a part of a plan.
///
/// @param part its number in the draft
/// @param key expressions on the frame, never NULL
/// @param touches that lead to it
record Anchor(int part, Frame frame, List<Expression> key, List<TableDependency> touches) {
  /// Adds a part for each different key that rows of tables lead to; the probes are still to be
  /// added.
  static List<Anchor> add(PlanDraft draft, Frame frame, List<TableDependency> touches) {
    Map<List<Expression>, Anchor> anchors = new HashMap<>();
    var inOrder = new ArrayList<Anchor>();
    for (TableDependency touch : touches) {
      if (!touch.concernsAll()) {
        Anchor anchor =
            anchors.computeIfAbsent(
                touch.key(),
                key -> {
                  var made = new Anchor(draft.addPart(key.size()), frame, key, new ArrayList<>());
                  inOrder.add(made);
                  return made;
                });
        anchor.touches.add(touch);
      }
    }
    return inOrder;
  }

  /// Has touched rows lead to it.
  void addProbes(PlanDraft draft, EqualityAnalysis forms) {
    touches.forEach(touch -> addProbe(draft, touch, forms));
  }

  private void addProbe(PlanDraft draft, TableDependency touch, EqualityAnalysis forms) {
    Select question = touch.question();
    draft.addTouched(
        touch.table().name(),
        question == null
            ? new Probe.Same(part, KeyRange.of(key.getFirst(), frame, forms))
            : new Probe.Ask(question.sql(), part));
  }

  /// Has touched rows lead through it to another part, by the values that its rows have.
  void leadTo(PlanDraft draft, int further, List<Expression> values, EqualityAnalysis forms) {
    addProbes(draft, forms);
    leadOn(draft, further, values, forms);
  }

  /// Has touched rows lead to the same part with the routes in front of its key, at once where
  /// the routes are known with the key.
  void leadToRouted(PlanDraft draft, int further, List<Expression> routes, EqualityAnalysis forms) {
    for (TableDependency touch : touches) {
      Select routed = touch.routed();
      if (routed == null) {
        addProbe(draft, touch, forms);
      } else {
        draft.addTouched(touch.table().name(), new Probe.Ask(routed.sql(), further));
      }
    }
    var values = new ArrayList<>(routes);
    values.addAll(key);
    leadOn(draft, further, values, forms);
  }

  private void leadOn(
      PlanDraft draft, int further, List<Expression> values, EqualityAnalysis forms) {
    var conditions = new ArrayList<>(frame.where());
    conditions.addAll(Terms.equalToParameters(key, 1));
    Select question = Terms.question(values, frame.select(List.of(), conditions));
    draft.addOnward(part, new Probe.Ask(Correlated.of(question, forms).sql(), further));
  }
}
